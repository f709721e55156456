package dev.palisade.kv.audit;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;

/**
 * The hashes that chain the records: each is the SHA-256 of the hash before it and of the text of
 * its record. So nobody can change, remove or insert a record without changing all later ones.
 */
final class Chain {
  /** The hash before the first record. */
  static final String START = "0".repeat(64);

  private static final String FIELD = ",\"hash\":\"";

  private Chain() {}

  /** The hash of a record, whose text is a JSON object without its hash. */
  static String next(String before, String record) {
    Hasher digest = Hashing.sha256().newHasher();
    digest.putString(before, StandardCharsets.US_ASCII);
    digest.putString(record, StandardCharsets.UTF_8);
    return digest.hash().toString();
  }

  /** The line of a record in the file. */
  static String line(String record, String hash) {
    return record.substring(0, record.length() - 1) + FIELD + hash + "\"}";
  }

  /** The hash in a line; empty if it has none. */
  static String hashOf(String line) {
    int at = line.lastIndexOf(FIELD);
    boolean isWhole = at > 0 && line.length() == at + FIELD.length() + 64 + 2;
    return isWhole && line.endsWith("\"}")
        ? line.substring(at + FIELD.length(), line.length() - 2)
        : "";
  }

  /** The text of the record in a line that has a hash. */
  static String recordOf(String line) {
    return line.substring(0, line.lastIndexOf(FIELD)) + "}";
  }
}
