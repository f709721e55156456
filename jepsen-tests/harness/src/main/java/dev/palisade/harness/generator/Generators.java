package dev.palisade.harness.generator;

import dev.palisade.harness.client.Operation;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.DoubleSupplier;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;

/** Basic generators, and ways to combine them. */
public final class Generators {
  private Generators() {}

  /**
   * An endless sequence of operations, each for any idle worker.
   *
   * @param seed determines the operations
   * @param maker a pure function that makes an operation from a random generator and its number,
   *     from 0
   */
  public static Generator each(long seed, BiFunction<RandomGenerator, Long, Operation> maker) {
    return new Each(seed, 0, maker);
  }

  /** Each of these operations once, in order, each for any idle worker. */
  public static Generator list(List<Operation> operations) {
    return new Several(List.copyOf(operations), 0);
  }

  /**
   * Each of these operations until it succeeds, several at a time. Failed ones are repeated after
   * all others, and at least a tenth of a second after the last failure.
   */
  public static Generator eachUntilOk(List<Operation> operations) {
    return EachUntilOk.of(List.copyOf(operations));
  }

  /** At most this many operations. */
  public static Generator limit(long most, Generator of) {
    return new Limit(most, of);
  }

  /** Ends once this much time has passed since the first request. */
  public static Generator timeLimit(Duration time, Generator of) {
    return new TimeLimit(time.toNanos(), TimeLimit.NOT_BEGUN, of);
  }

  /** One operation at a time, until one succeeds. */
  public static Generator untilOk(Generator of) {
    return new UntilOk(of, UntilOk.NOBODY, false);
  }

  /**
   * At most this many operations per second, evenly spaced.
   *
   * @param perSecond above 0
   */
  public static Generator rate(double perSecond, Generator of) {
    return rate(() -> perSecond, of);
  }

  /** The same with a rate that may change. */
  public static Generator rate(DoubleSupplier perSecond, Generator of) {
    return Paced.of(new Paced.Even(perSecond), of);
  }

  /**
   * Operations at random intervals.
   *
   * @param seed determines the intervals
   * @param mean average interval; each is between zero and twice this
   */
  public static Generator stagger(long seed, Duration mean, Generator of) {
    return Paced.of(new Paced.Uneven(seed, 0, mean.toNanos()), of);
  }

  /**
   * Bursts of operations, as fast as workers take them, with pauses between them.
   *
   * @param operations per burst, at least 1
   * @param pause from the last operation of a burst to the first of the next
   */
  public static Generator burst(int operations, Duration pause, Generator of) {
    if (operations < 1) {
      throw new IllegalArgumentException("a burst needs at least 1 operation, not " + operations);
    }
    return Paced.of(new Paced.Bursts(operations, pause.toNanos(), operations), of);
  }

  /** Restricts a generator to a range of workers; the upper end is exclusive. */
  public static Generator onWorkers(int from, int toExclusive, Generator of) {
    return new OnWorkers(from, toExclusive, of);
  }

  /** Runs all generators at the same time, asking them in turn. */
  public static Generator together(List<Generator> all) {
    return new Together(List.copyOf(all));
  }

  /**
   * A random mix: each operation comes from one of the generators that have something to do. Pass a
   * generator more than once to give it more weight.
   *
   * @param seed determines the choices
   */
  public static Generator mix(long seed, List<Generator> all) {
    return new Mix(seed, 0, List.copyOf(all));
  }

  /**
   * Runs generators one after the other; each starts when all operations of the previous one have
   * ended.
   */
  public static Generator phases(List<Generator> all) {
    return new Phases(List.copyOf(all), new TreeSet<>());
  }

  /** Gives each worker its own copy of a generator. */
  public static Generator perWorker(Generator of) {
    return Groups.of(new Groups.Plan(1, Long.MAX_VALUE, false, _ -> of));
  }

  /**
   * Divides the workers into groups. Each group works on one key until that key's generator is
   * exhausted, and then moves on to the next unused key.
   *
   * @param workersAKey group size, at least 1; the last group gets the remaining workers
   * @param keys number of keys
   * @param ofKey a pure function that makes the generator for a key's number, from 0
   */
  public static Generator perKey(int workersAKey, long keys, LongFunction<Generator> ofKey) {
    if (workersAKey < 1) {
      throw new IllegalArgumentException("a key needs at least 1 worker, not " + workersAKey);
    }
    return Groups.of(new Groups.Plan(workersAKey, keys, true, ofKey));
  }

  /** A copy of a list with one more element. */
  static SortedSet<Integer> with(SortedSet<Integer> all, int one) {
    SortedSet<Integer> more = new TreeSet<>(all);
    more.add(one);
    return more;
  }

  /** A copy of a list without one element. */
  static SortedSet<Integer> without(SortedSet<Integer> all, int one) {
    SortedSet<Integer> less = new TreeSet<>(all);
    less.remove(one);
    return less;
  }

  /** A copy of a list with one element replaced. */
  static <V> SortedMap<Integer, V> with(SortedMap<Integer, V> all, int one, V value) {
    SortedMap<Integer, V> more = new TreeMap<>(all);
    more.put(one, value);
    return more;
  }
}
