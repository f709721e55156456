package dev.palisade.compatibility.stored;

import com.google.protobuf.ByteString;
import java.util.HexFormat;

/**
 * An entry of a log, in the terms of {@code docs/internals/formats.md}.
 *
 * @param kind its code on disk
 */
record LogEntry(long index, long term, int kind, long hlc, ByteString payload) {
  static final int COMMAND = 1;
  static final int MEMBERSHIP = 2;
  static final int STATE_VERDICT = 4;

  /** Reads what {@link #line} wrote. */
  static LogEntry parse(String line) {
    String[] words = line.split(" ", -1);
    return new LogEntry(
        Long.parseLong(words[0]),
        Long.parseLong(words[1]),
        Integer.parseInt(words[2]),
        Long.parseLong(words[3]),
        ByteString.fromHex(words[4]));
  }

  String line() {
    String hex = HexFormat.of().formatHex(payload.toByteArray());
    return index + " " + term + " " + kind + " " + hlc + " " + hex;
  }

  /** The payload from the code of its command on, without the session and the principal. */
  ByteFields command() {
    ByteFields fields = new ByteFields(payload);
    fields.number();
    long bits = fields.number();
    if ((bits & 1) != 0) {
      fields.number();
      fields.number();
      fields.number();
    }
    if ((bits & 4) != 0) {
      fields.skipBytes();
      fields.number();
    }
    if ((bits & 16) != 0) {
      fields.number();
      fields.number();
    }
    return fields;
  }
}
