package dev.palisade.cli.growth;

import dev.palisade.cli.bench.ResultTable;
import dev.palisade.cli.output.Json;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * Measurements against one variable.
 *
 * @param name for the files and for JSON
 * @param title what was varied, and what stayed the same
 * @param variable the header of the first column
 */
record Curve(String name, String title, String variable, List<Column> columns, List<Row> rows) {
  /**
   * One kind of figure.
   *
   * @param isDrawn whether the picture has a panel for it
   */
  record Column(String title, int decimals, boolean isDrawn) {
    String text(double figure) {
      return String.format(Locale.ROOT, "%,." + decimals + "f", figure);
    }
  }

  /** The figures at one value of the variable, one for each column. */
  record Row(String at, List<Double> figures) {
    static Row of(long at, double... figures) {
      return of(String.format(Locale.ROOT, "%,d", at), figures);
    }

    static Row of(String at, double... figures) {
      return new Row(at, Arrays.stream(figures).boxed().toList());
    }
  }

  ResultTable<Row> table() {
    ResultTable<Row> table = new ResultTable<>(rows).column(variable, Row::at);
    IntStream.range(0, columns.size())
        .forEach(
            i ->
                table.column(
                    columns.get(i).title(), row -> columns.get(i).text(row.figures().get(i))));
    return table;
  }

  /** A section of a page; the picture is in the same folder. */
  String markdown() {
    StringBuilder text = new StringBuilder("## " + title + "\n\n");
    if (hasPicture()) {
      text.append("![").append(title).append("](").append(pictureName()).append(")\n\n");
    }
    return text.append(table().markdown()).toString();
  }

  /** One point is not a curve. */
  boolean hasPicture() {
    return rows.size() > 1;
  }

  String pictureName() {
    return "growth-" + name + ".svg";
  }

  Json json() {
    return Json.object()
        .put("curve", name)
        .put("title", title)
        .put("variable", variable)
        .put("columns", columns.stream().map(Column::title).toList())
        .put(
            "rows",
            rows.stream()
                .map(row -> Json.object().put("at", row.at()).put("figures", row.figures()))
                .toList());
  }
}
