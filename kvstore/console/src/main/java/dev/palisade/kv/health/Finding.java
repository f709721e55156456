package dev.palisade.kv.health;

import java.util.regex.Pattern;

/**
 * One statement about a cluster.
 *
 * @param title what is the case, without a full stop
 * @param detail sentences with the evidence, and what to do
 */
public record Finding(String title, String detail) {
  /** A node as logs name it, but no part of a path or an address. */
  private static final Pattern NODE = Pattern.compile("(?<![^ (])n(\\d+)(?=[:,;)]?(?: |$)|'s)");

  /** Turns words of a log, such as "n2 is silent", into the start of a sentence. */
  static String spelled(String words) {
    String text = NODE.matcher(words).replaceAll("node $1");
    return text.isEmpty() ? "" : Character.toUpperCase(text.charAt(0)) + text.substring(1);
  }

  static String duration(long millis) {
    long seconds = Math.max(1, millis / 1_000);
    if (seconds < 120) {
      return seconds + " s";
    }
    if (seconds < 2 * 3_600) {
      return seconds / 60 + " min";
    }
    return seconds < 2 * 86_400 ? seconds / 3_600 + " h" : seconds / 86_400 + " days";
  }
}
