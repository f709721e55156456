package dev.palisade.kv.audit;

import com.google.common.base.Utf8;
import com.google.common.primitives.UnsignedLong;
import com.google.gson.JsonObject;
import dev.palisade.kv.edge.audit.AuditedAction;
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
    JsonObject json = begin(number, at, action.operation());
    json.addProperty("who", action.principal());
    json.addProperty("from", action.from());
    if (action.subject().length > 0) {
      json.addProperty("subject", subject(action.subject()));
    }
    if (action.others() > 0) {
      json.addProperty("others", action.others());
    }
    json.addProperty("decision", action.decision());
    if (!action.evidence().isEmpty()) {
      json.addProperty(
          "evidence", hashesKeys ? "left out, since it may name keys" : action.evidence());
    }
    if (action.revision() != 0) {
      json.addProperty("revision", action.revision());
    }
    if (action.hlc() != 0) {
      json.addProperty("hlc", UnsignedLong.fromLongBits(action.hlc()));
    }
    return json.toString();
  }

  /** The first record of a file. */
  static String beginning(long number, Instant at, String previousHash) {
    JsonObject json = begin(number, at, AuditReader.FILE);
    json.addProperty("previous", previousHash);
    return json.toString();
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
    JsonObject json = begin(number, at, what);
    json.addProperty("count", count);
    return json.toString();
  }

  private static JsonObject begin(long number, Instant at, String operation) {
    JsonObject json = new JsonObject();
    json.addProperty("number", number);
    json.addProperty("at", at.toString());
    json.addProperty("operation", operation);
    return json;
  }

  private String subject(byte[] bytes) {
    if (hashesKeys) {
      return "sha256:" + Chain.next("", new String(bytes, StandardCharsets.ISO_8859_1));
    }
    return Utf8.isWellFormed(bytes)
        ? new String(bytes, StandardCharsets.UTF_8)
        : "0x" + HexFormat.of().formatHex(bytes);
  }
}
