package dev.palisade.kv.audit;

import dev.palisade.kv.edge.audit.AuditedAction;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HexFormat;

/** Writes records as JSON objects on one line each. */
final class AuditText {
  private final boolean hashesKeys;

  /**
   * @param hashesKeys whether keys and names appear as their SHA-256 only
   */
  AuditText(boolean hashesKeys) {
    this.hashesKeys = hashesKeys;
  }

  String of(long number, Instant at, AuditedAction action) {
    StringBuilder json = begin(number, at, action.operation());
    text(json, "who", action.principal());
    text(json, "from", action.from());
    if (action.subject().length > 0) {
      text(json, "subject", subject(action.subject()));
    }
    if (action.others() > 0) {
      json.append(",\"others\":").append(action.others());
    }
    text(json, "decision", action.decision());
    if (!action.evidence().isEmpty()) {
      text(json, "evidence", hashesKeys ? "left out, since it may name keys" : action.evidence());
    }
    if (action.revision() != 0) {
      json.append(",\"revision\":").append(action.revision());
    }
    if (action.hlc() != 0) {
      json.append(",\"hlc\":").append(Long.toUnsignedString(action.hlc()));
    }
    return json.append('}').toString();
  }

  /** The first record of a file. */
  static String beginning(long number, Instant at, String previousHash) {
    StringBuilder json = begin(number, at, AuditReader.FILE);
    text(json, "previous", previousHash);
    return json.append('}').toString();
  }

  /**
   * The record that stands for this many missing ones, which were lost because the disk could not
   * keep up or failed.
   */
  static String lost(long number, Instant at, long count) {
    return counting(AuditReader.LOST, number, at, count);
  }

  /** The record that stands for refusals of strangers that have no record of their own. */
  static String strangers(long number, Instant at, long count) {
    return counting(AuditReader.STRANGERS, number, at, count);
  }

  private static String counting(String what, long number, Instant at, long count) {
    return begin(number, at, what).append(",\"count\":").append(count).append('}').toString();
  }

  private static StringBuilder begin(long number, Instant at, String operation) {
    StringBuilder json = new StringBuilder(256).append("{\"number\":").append(number);
    text(json, "at", at.toString());
    text(json, "operation", operation);
    return json;
  }

  private String subject(byte[] bytes) {
    if (hashesKeys) {
      return "sha256:" + Chain.next("", new String(bytes, StandardCharsets.ISO_8859_1));
    }
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException binary) {
      return "0x" + HexFormat.of().formatHex(bytes);
    }
  }

  private static void text(StringBuilder json, String name, String value) {
    json.append(",\"").append(name).append("\":\"");
    for (int i = 0; i < value.length(); i++) {
      char each = value.charAt(i);
      if (each == '"' || each == '\\') {
        json.append('\\').append(each);
      } else if (each < ' ' || each == 0x7F || Character.isSurrogate(each)) {
        json.append("\\u").append(HexFormat.of().toHexDigits(each));
      } else {
        json.append(each);
      }
    }
    json.append('"');
  }
}
