package dev.palisade.cli.bench;

import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The results of a measurement, one row for each, as text, as Markdown and as JSON. Columns are for
 * people, and their wording may change; fields are for programs, and stay. Not thread-safe.
 *
 * @param <R> one result
 */
public final class ResultTable<R> {
  private record Column<R>(String title, Function<R, Object> cell) {}

  private record Field<R>(String name, Function<R, @Nullable Object> value) {}

  private final List<R> rows;
  private final List<Column<R>> columns = new ArrayList<>();
  private final List<Field<R>> fields = new ArrayList<>();

  /** Has no columns and no fields yet. */
  public ResultTable(List<R> rows) {
    this.rows = List.copyOf(rows);
  }

  /** Adds a column. Text shows its title in capitals. */
  public ResultTable<R> column(String title, Function<R, Object> cell) {
    columns.add(new Column<>(title, cell));
    return this;
  }

  /** Adds a column and a field with the same value. */
  public ResultTable<R> column(String title, String field, Function<R, Object> value) {
    return column(title, value).field(field, value::apply);
  }

  /** Adds a column of numbers in a format such as {@code %.1f}. */
  public ResultTable<R> figure(String title, String format, ToDoubleFunction<R> value) {
    return column(title, row -> String.format(Locale.ROOT, format, value.applyAsDouble(row)));
  }

  /** Adds a latency: a column with two decimals, and a field with three. */
  public ResultTable<R> millis(String title, String field, ToDoubleFunction<R> value) {
    return figure(title, "%.2f", value).field(field, row -> rounded(value.applyAsDouble(row), 3));
  }

  /** Adds a field, whose value is one that {@link Json#put} takes. */
  public ResultTable<R> field(String name, Function<R, @Nullable Object> value) {
    fields.add(new Field<>(name, value));
    return this;
  }

  /** The columns, for a terminal. */
  public Table text() {
    Table table =
        new Table(
            columns.stream()
                .map(each -> each.title().toUpperCase(Locale.ROOT))
                .toArray(String[]::new));
    rows.forEach(row -> table.row(cells(row).toArray()));
    return table;
  }

  /** The columns, for a page. Those of numbers align to the right. */
  public String markdown() {
    StringBuilder text = new StringBuilder(line(columns.stream().map(Column::title).toList()));
    columns.forEach(column -> text.append(hasNumbers(column) ? "|---:" : "|---"));
    text.append("|\n");
    rows.forEach(row -> text.append(line(cells(row))));
    return text.toString();
  }

  /** The fields, in one object for each row. */
  public List<Json> json() {
    List<Json> objects = new ArrayList<>();
    for (R row : rows) {
      Json object = Json.object();
      fields.forEach(field -> object.put(field.name(), field.value().apply(row)));
      objects.add(object);
    }
    return objects;
  }

  /** A value for a field, with at most this many decimals. */
  public static double rounded(double value, int decimals) {
    double parts = Math.pow(10, decimals);
    return Math.round(value * parts) / parts;
  }

  private List<String> cells(R row) {
    return columns.stream().map(column -> column.cell().apply(row).toString()).toList();
  }

  /** A dash stands for a missing number. */
  private boolean hasNumbers(Column<R> column) {
    return rows.stream().allMatch(row -> column.cell().apply(row).toString().matches("-|\\d.*"));
  }

  private static String line(List<String> cells) {
    return cells.stream()
        .map(cell -> cell.replace("|", "\\|").replaceAll("\\s*\\R\\s*", " ").strip())
        .collect(Collectors.joining(" | ", "| ", " |\n"));
  }
}
