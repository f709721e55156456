package dev.palisade.cli.top;

import dev.palisade.cli.output.BytesText;
import dev.palisade.proto.kv.GrowingPrefix;
import dev.palisade.proto.kv.PrefixAmount;
import dev.palisade.proto.kv.PrefixRow;
import dev.palisade.proto.kv.PrefixesResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** The tables of {@link TopPrefixes}. Prefixes come last and uncut: their ends tell them apart. */
record PrefixesText(PrefixesResponse answer, BytesText names) {
  private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");

  @Override
  public String toString() {
    return growing() + "\n" + largest();
  }

  private String growing() {
    long millis = answer.getWindowMillis();
    String window = millis < 1_000 ? millis + " ms" : Math.round(millis / 1e3) + " s";
    if (answer.getGrowingCount() == 0) {
      return "No prefix gained keys in the last " + window + ".\n";
    }
    List<List<String>> table = new ArrayList<>();
    table.add(List.of("+KEYS", "+BYTES", "PREFIX"));
    for (GrowingPrefix each : answer.getGrowingList()) {
      table.add(
          List.of(
              count(each.getGrowth(), "+"),
              bytes(each.getGrowth(), "+"),
              each.getPrefix().isEmpty()
                  ? "(no common prefix)"
                  : names.show(each.getPrefix().toByteArray())));
    }
    return "Growing fastest in the last " + window + ":\n" + aligned(table);
  }

  private String largest() {
    List<List<String>> table = new ArrayList<>();
    table.add(List.of("KEYS", "BYTES", "OLD", "OLD BYTES", "+KEYS", "+BYTES", "PREFIX"));
    for (PrefixRow child : answer.getChildrenList()) {
      add(table, child, names.show(child.getPrefix().toByteArray()));
    }
    if (answer.hasRest()) {
      add(table, answer.getRest(), "(others)");
    }
    add(table, answer.getTotal(), "(total)");
    return String.format(
        Locale.ROOT,
        "Largest, counted by node %d %s; ~ marks an estimate:\n%s",
        answer.getNode(),
        answer.getAgeMillis() < 2_000
            ? "just now"
            : "about " + answer.getAgeMillis() / 1_000 + " s ago",
        aligned(table));
  }

  private static void add(List<List<String>> table, PrefixRow row, String name) {
    table.add(
        List.of(
            count(row.getLive(), ""),
            bytes(row.getLive(), ""),
            count(row.getHistory(), ""),
            bytes(row.getHistory(), ""),
            count(row.getGrowth(), "+"),
            bytes(row.getGrowth(), "+"),
            name));
  }

  /** Figures go to the right. {@code Table} would take those with a unit or a ~ for words. */
  private static String aligned(List<List<String>> table) {
    int[] widths = new int[table.getFirst().size() - 1];
    table.forEach(row -> Arrays.setAll(widths, i -> Math.max(widths[i], row.get(i).length())));
    StringBuilder text = new StringBuilder();
    for (List<String> row : table) {
      for (int i = 0; i < widths.length; i++) {
        text.repeat(' ', widths[i] - row.get(i).length()).append(row.get(i)).append("  ");
      }
      text.append(row.getLast()).append('\n');
    }
    return text.toString();
  }

  private static String count(PrefixAmount amount, String plus) {
    return (amount.getCountEstimated() ? "~" : "")
        + (amount.getCount() > 0 ? plus : "")
        + String.format(Locale.ROOT, "%,d", amount.getCount());
  }

  private static String bytes(PrefixAmount amount, String plus) {
    double size = (double) amount.getBytes();
    int unit = 0;
    for (; Math.abs(size) >= 1_000 && unit < UNITS.size() - 1; unit++) {
      size /= 1_024;
    }
    return (amount.getBytesEstimated() ? "~" : "")
        + (size > 0 ? plus : "")
        + String.format(
            Locale.ROOT,
            unit > 0 && Math.abs(size) < 100 ? "%.1f %s" : "%.0f %s",
            size,
            UNITS.get(unit));
  }
}
