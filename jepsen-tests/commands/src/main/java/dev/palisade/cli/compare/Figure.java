package dev.palisade.cli.compare;

import dev.palisade.checker.history.MalformedHistoryException;
import dev.palisade.checker.internal.json.JsonText;
import dev.palisade.cli.bench.ResultTable;
import dev.palisade.cli.output.Json;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;

/**
 * One result of a {@link Scenario}.
 *
 * @param field its name for programs, which stays
 * @param title its name for people, with the unit
 */
record Figure(String field, String title, double value) {
  static final String FAILED_CALLS = "failed_calls";

  /** The time from a moment until now. */
  static Figure secondsSince(long startNanos, String field, String title) {
    return new Figure(
        field + "_seconds", title + ", seconds", (System.nanoTime() - startNanos) / 1e9);
  }

  /** The line that a driver prints. */
  Json json() {
    return Json.object()
        .put("field", field)
        .put("title", title)
        .put("value", ResultTable.rounded(value, 3));
  }

  static Figure parse(String line) throws IOException {
    String invalid = "a driver printed an invalid figure: " + line;
    try {
      if (JsonText.parse(line, 1) instanceof Map<?, ?> all
          && all.get("field") instanceof String field
          && all.get("title") instanceof String title
          && all.get("value") instanceof Number value) {
        return new Figure(field, title, value.doubleValue());
      }
      throw new IOException(invalid);
    } catch (MalformedHistoryException e) {
      throw new IOException(invalid, e);
    }
  }

  /** A value with the decimals that its size deserves. */
  static String text(double value) {
    boolean isWhole = value >= 100 || value == Math.rint(value);
    return String.format(Locale.ROOT, isWhole ? "%,.0f" : value >= 1 ? "%.1f" : "%.2f", value);
  }
}
