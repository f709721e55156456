package dev.palisade.guards.objects;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.StringJoiner;

/**
 * Turns keys into paths below a bucket. Two keys never get the same path.
 *
 * <p>Servers and proxies decode a path and then tidy it: SeaweedFS stores {@code a//b}, {@code
 * a/./b} and {@code a\b} as {@code a/b}, and {@code ../other/x} in another bucket. No encoding
 * prevents that, so such keys are refused.
 */
final class KeyPaths {
  private KeyPaths() {}

  /**
   * The key, encoded as Signature Version 4 of S3 requires: everything but slashes and the
   * unreserved characters of RFC 3986.
   *
   * @throws IllegalArgumentException if a store could take the key for another one
   */
  static String encode(String key) {
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(key)) {
      throw invalid(key, "it contains half of a surrogate pair, which has no UTF-8 form");
    }
    if (key.contains("\\")) {
      throw invalid(key, "some stores read a backslash as a slash");
    }
    StringJoiner path = new StringJoiner("/");
    for (String segment : key.split("/", -1)) {
      if (segment.isEmpty()) {
        throw invalid(
            key, "some stores drop empty parts, as around a leading, trailing or double slash");
      }
      if (segment.equals(".") || segment.equals("..")) {
        throw invalid(key, "some stores resolve '" + segment + "' as in the path of a file");
      }
      // URLEncoder is for forms, which differ from paths in these three characters.
      path.add(
          URLEncoder.encode(segment, StandardCharsets.UTF_8)
              .replace("+", "%20")
              .replace("*", "%2A")
              .replace("%7E", "~"));
    }
    return path.toString();
  }

  private static IllegalArgumentException invalid(String key, String reason) {
    return new IllegalArgumentException(
        "invalid object key '" + key + "': " + reason + "; choose another key");
  }
}
