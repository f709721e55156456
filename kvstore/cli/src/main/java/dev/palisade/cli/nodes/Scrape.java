package dev.palisade.cli.nodes;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The metrics of a node at one moment, as its page shows them.
 *
 * @param seconds the time of the scrape, on any monotonic clock
 * @param series values by name and labels, for example {@code up{job="a"}}
 */
public record Scrape(double seconds, Map<String, Double> series) {
  private static final Pattern BOUND = Pattern.compile("le=\"([^\"]+)\"");

  /** Reads the text format of Prometheus. */
  public static Scrape of(double seconds, String text) {
    Map<String, Double> series = new HashMap<>();
    for (String line : text.split("\n")) {
      int space = line.lastIndexOf(' ');
      if (space > 0 && !line.startsWith("#")) {
        series.put(line.substring(0, space), number(line.substring(space + 1)));
      }
    }
    return new Scrape(seconds, series);
  }

  /** The rate per second at which the sum of these counters has risen since the earlier scrape. */
  public double rate(Scrape before, String name, String... labels) {
    double rose = sum(name, labels) - before.sum(name, labels);
    return Math.max(0, rose) / (seconds - before.seconds);
  }

  /**
   * The 99th percentile of the values that these histograms counted since the earlier scrape; empty
   * if there were none. Assumes that the values within a bucket are evenly spread.
   */
  public OptionalDouble slowest(Scrape before, String name, String... labels) {
    TreeMap<Double, Double> counts = new TreeMap<>();
    series.forEach(
        (key, value) -> {
          Matcher bound = BOUND.matcher(key);
          if (isOf(key, name + "_bucket", labels) && bound.find()) {
            double earlier = before.series.getOrDefault(key, 0.0);
            counts.merge(number(bound.group(1)), value - earlier, Double::sum);
          }
        });
    double all = counts.isEmpty() ? 0 : counts.lastEntry().getValue();
    if (all <= 0) {
      return OptionalDouble.empty();
    }
    double rank = 0.99 * all;
    double lowerBound = 0;
    double below = 0;
    for (Map.Entry<Double, Double> bucket : counts.entrySet()) {
      if (bucket.getValue() >= rank) {
        return bucket.getKey().isInfinite()
            ? OptionalDouble.of(lowerBound)
            : OptionalDouble.of(
                lowerBound
                    + (bucket.getKey() - lowerBound)
                        * (rank - below)
                        / (bucket.getValue() - below));
      }
      lowerBound = bucket.getKey();
      below = bucket.getValue();
    }
    return OptionalDouble.of(lowerBound);
  }

  /** The sum of the series with this name that have all of these labels; 0 if there is none. */
  public double sum(String name, String... labels) {
    return series.entrySet().stream()
        .filter(each -> isOf(each.getKey(), name, labels))
        .mapToDouble(Map.Entry::getValue)
        .sum();
  }

  private static boolean isOf(String key, String name, String... labels) {
    return key.startsWith(name)
        && (key.length() == name.length() || key.charAt(name.length()) == '{')
        && Stream.of(labels).allMatch(key::contains);
  }

  private static double number(String text) {
    return text.equals("+Inf") ? Double.POSITIVE_INFINITY : Double.parseDouble(text);
  }
}
