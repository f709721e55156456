package dev.palisade.checker.internal.causal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.checker.history.OpType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class StampTest {
  private static final int EVENTS = 120;

  /** An event with all events that really happened before it. */
  private record Event(int number, Stamp stamp, BitSet causes) {}

  static LongStream seeds() {
    return LongStream.rangeClosed(1, 50);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void stampsShowExactlyWhichEventsHappenedBeforeOthers(long seed) {
    List<Event> events = execution(new Random(seed));
    int concurrent = 0;
    for (Event one : events) {
      for (Event other : events) {
        boolean isBefore = other.causes.get(one.number);
        assertThat(one.stamp.happenedBefore(other.stamp)).isEqualTo(isBefore);
        assertThat(!isBefore || one.stamp.lamport() < other.stamp.lamport()).isTrue();
        concurrent += one.number < other.number && !isBefore ? 1 : 0;
      }
    }
    assertThat(concurrent).isPositive();
  }

  /** Each event may receive a message that any earlier event sent: late, twice or out of order. */
  private static List<Event> execution(Random random) {
    int processes = 2 + random.nextInt(5);
    Map<Integer, Event> last = new TreeMap<>();
    List<Event> events = new ArrayList<>();
    for (int number = 0; number < EVENTS; number++) {
      int process = random.nextInt(processes);
      List<Event> known = new ArrayList<>();
      Optional.ofNullable(last.get(process)).ifPresent(known::add);
      if (number > 0 && random.nextBoolean()) {
        known.add(events.get(random.nextInt(number)));
      }
      Stamp stamp = Stamp.zero(processes);
      BitSet causes = new BitSet();
      for (Event each : known) {
        stamp = stamp.merge(each.stamp);
        causes.or(each.causes);
        causes.set(each.number);
      }
      Event event = new Event(number, stamp.next(process), causes);
      events.add(event);
      last.put(process, event);
    }
    return events;
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void anOperationHappenedBeforeAnotherExactlyIfItCompletedBeforeThatWasInvoked(long seed) {
    Random random = new Random(seed);
    HistoryStamps stamps = new HistoryStamps(4);
    boolean[] isBusy = new boolean[4];
    TreeMap<Integer, Stamp> invocations = new TreeMap<>();
    TreeMap<Integer, Stamp> completions = new TreeMap<>();
    for (int at = 0; at < EVENTS; at++) {
      int worker = random.nextInt(4);
      Stamp stamp = stamps.next(worker, isBusy[worker] ? OpType.OK : OpType.INVOKE);
      (isBusy[worker] ? completions : invocations).put(at, stamp);
      isBusy[worker] = !isBusy[worker];
    }
    completions.forEach(
        (completedAt, completion) ->
            invocations.forEach(
                (invokedAt, invocation) ->
                    assertThat(completion.happenedBefore(invocation))
                        .isEqualTo(completedAt < invokedAt)));
  }
}
