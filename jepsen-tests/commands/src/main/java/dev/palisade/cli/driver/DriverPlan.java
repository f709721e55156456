package dev.palisade.cli.driver;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * What a driver measures. The process of the driver gets the plan as arguments.
 *
 * @param operations measured one after the other
 * @param inFlight operations at a time, one measurement for each
 * @param seconds how long each measurement takes
 * @param warmUpSeconds how long each operation runs before its first measurement
 * @param putWarmUpSeconds the same for puts, which come first and meet a cold JVM
 * @param valueBytes size of each value
 * @param keys how many keys there are
 */
public record DriverPlan(
    List<Operation> operations,
    List<Integer> inFlight,
    int seconds,
    int warmUpSeconds,
    int putWarmUpSeconds,
    int valueBytes,
    int keys) {
  private static final int WORDS = 7;

  /** A page is large, so more lists at once would only wait for each other. */
  private static final int MOST_LISTS = 16;

  /** Copies the lists. */
  public DriverPlan {
    operations = List.copyOf(operations);
    inFlight = List.copyOf(inFlight);
  }

  /** The same plan for fewer operations. */
  public DriverPlan only(List<Operation> fewer) {
    return new DriverPlan(
        fewer, inFlight, seconds, warmUpSeconds, putWarmUpSeconds, valueBytes, keys);
  }

  /** The arguments of a driver's process. */
  public List<String> words() {
    return List.of(
        joined(operations),
        joined(inFlight),
        Integer.toString(seconds),
        Integer.toString(warmUpSeconds),
        Integer.toString(putWarmUpSeconds),
        Integer.toString(valueBytes),
        Integer.toString(keys));
  }

  /**
   * The plan that {@link #words} wrote.
   *
   * @throws IllegalArgumentException if the words are not a plan
   */
  public static DriverPlan of(List<String> words) {
    if (words.size() != WORDS) {
      throw new IllegalArgumentException(
          "a plan has " + WORDS + " words, not " + words.size() + ": " + words);
    }
    return new DriverPlan(
        Arrays.stream(words.get(0).split(",")).map(Operation::valueOf).toList(),
        Arrays.stream(words.get(1).split(",")).map(Integer::valueOf).toList(),
        Integer.parseInt(words.get(2)),
        Integer.parseInt(words.get(3)),
        Integer.parseInt(words.get(4)),
        Integer.parseInt(words.get(5)),
        Integer.parseInt(words.get(6)));
  }

  /** The numbers in flight at which an operation is measured. */
  public List<Integer> levels(Operation operation) {
    int most = operation == Operation.list ? MOST_LISTS : Integer.MAX_VALUE;
    return inFlight.stream().map(level -> Math.min(level, most)).distinct().toList();
  }

  private static String joined(List<?> parts) {
    return parts.stream().map(Object::toString).collect(Collectors.joining(","));
  }
}
