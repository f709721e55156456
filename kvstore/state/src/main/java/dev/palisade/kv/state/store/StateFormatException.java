package dev.palisade.kv.state.store;

import java.util.Locale;

/** A store holds a state in another format than this program's. It is not damaged. */
public final class StateFormatException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  /** The format that {@code palisade convert} reads. */
  public static final int CONVERTIBLE_FORMAT = 2;

  /** The message says what to do about a state of this format. */
  public StateFormatException(int format) {
    super(
        String.format(
            Locale.ROOT,
            "the store holds a state of format %s, but this program reads format %d to %d; %s",
            Integer.toUnsignedString(format),
            Layout.FORMAT_VERSION,
            StateFormat.NEWEST,
            format == CONVERTIBLE_FORMAT
                ? "stop all nodes of its cluster, and convert their folders with 'palisade convert"
                    + " FOLDER... --to NEW_FOLDER'"
                : "run the version of palisade that wrote it"));
  }
}
