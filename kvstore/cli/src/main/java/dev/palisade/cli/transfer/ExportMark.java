package dev.palisade.cli.transfer;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The values of the field {@code export}, by which an import notices that an export is cut off.
 *
 * <p>The lines of the first and the last key carry the marks, so that a filter finds a key and a
 * value in every line. A single key needs no mark: any cut leaves invalid JSON, or nothing.
 */
enum ExportMark {
  FIRST,
  LAST,
  /** The only line of an export without keys. An export that fails at once prints nothing. */
  EMPTY;

  static final String FIELD = "export";

  static Optional<ExportMark> parse(String text) {
    return Arrays.stream(values()).filter(mark -> mark.text().equals(text)).findFirst();
  }

  String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
