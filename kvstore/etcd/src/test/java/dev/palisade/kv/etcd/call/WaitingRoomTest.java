package dev.palisade.kv.etcd.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.NotLeaderDetail;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.PutRequest;
import dev.palisade.proto.kv.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class WaitingRoomTest {
  private static final Error FULL = WireErrors.overloaded("full");
  private static final Error NO_LEADER = WireErrors.notLeader(NotLeaderDetail.getDefaultInstance());

  private final SmallEdge edge = new SmallEdge();
  private final WaitingRoom room = new WaitingRoom(edge, 4_000);
  private final EtcdCaller caller = caller();
  private final Map<Long, Result> results = new LinkedHashMap<>();

  @Test
  void operationsBeyondTheRoomWaitAndRunInTheirOrder() {
    edge.places = 8;
    LongStream.range(0, 200).forEach(id -> run(caller, put(id, 1)));

    while (!edge.running.isEmpty()) {
      edge.finishOne();
    }
    edge.pass(20);

    assertThat(results.keySet())
        .containsExactlyElementsOf(LongStream.range(0, 200).boxed().toList());
    assertThat(results.values()).noneMatch(Result::hasError);
    assertThat(edge.refusals).as("refusals").isLessThan(40);
    assertThat(room.isEmpty()).isTrue();
  }

  @Test
  void whileThereIsNoRoomOneOperationAsksOnceAPause() {
    edge.places = 0;
    LongStream.range(0, 100).forEach(id -> run(caller, put(id, 1)));

    edge.pass(10 * WireErrors.LEAST_RETRY_MILLIS);

    assertThat(edge.refusals).isEqualTo(11);
    assertThat(results).isEmpty();
  }

  @Test
  void aWaitEndsWithTheRefusalShortlyBeforeTheDeadline() {
    edge.places = 0;
    run(caller, put(1, 1));
    run(caller, put(2, 1));

    edge.pass(9_899);
    assertThat(results).isEmpty();
    edge.pass(50);

    assertThat(results.values()).extracting(Result::getError).containsExactly(FULL, FULL);
    assertThat(room.isEmpty()).isTrue();
  }

  @Test
  void anOperationIsSentWithTheTimeThatItHasLeft() {
    edge.places = 0;
    run(caller, put(1, 1));
    edge.pass(990);

    edge.places = 1;
    edge.pass(10);

    assertThat(edge.running.element().operation().getTimeoutMillis()).isEqualTo(9_000);
  }

  @Test
  void neitherAnUnknownOutcomeNorAFullDiskIsTriedAgain() {
    edge.places = 0;
    edge.refusal = WireErrors.noQuorum("lost", Error.Outcome.UNKNOWN);
    run(caller, put(1, 1));
    edge.refusal = WireErrors.diskFull("full", 20);
    run(caller, put(2, 1));

    edge.pass(1_000);

    assertThat(results).containsOnlyKeys(1L, 2L);
    assertThat(edge.refusals).isEqualTo(2);
  }

  @Test
  void oneConnectionCannotFillTheRoom() {
    edge.places = 0;
    LongStream.range(0, 4).forEach(id -> run(caller, put(id, 900)));
    run(caller(), put(4, 900));
    run(caller(), put(5, 900));

    assertThat(results).containsOnlyKeys(3L, 5L);
  }

  @Test
  void aCallerThatHasGoneFreesItsPlace() {
    edge.places = 1;
    List<WaitingRoom.Ticket> tickets =
        LongStream.range(0, 3).mapToObj(id -> run(caller, put(id, 1))).toList();

    tickets.get(1).giveBack();
    tickets.get(0).giveBack();
    edge.finishOne();
    edge.pass(20);
    edge.finishOne();

    assertThat(results).containsOnlyKeys(2L);
    assertThat(room.isEmpty()).isTrue();
  }

  @Test
  void withoutALeaderOnlyCallersThatDoNotNeedOneWait() {
    edge.places = 0;
    edge.refusal = NO_LEADER;
    run(caller, put(1, 1));
    run(new EtcdCaller(caller.connection(), caller.proof(), true), put(2, 1));

    edge.pass(100);
    assertThat(results).containsOnlyKeys(2L);
    edge.pass(7_000);

    assertThat(results.get(1L).getError()).isEqualTo(NO_LEADER);
  }

  @Test
  void theOperationOfAStreamThatNeedsALeaderWaitsForOneElection() {
    edge.places = 0;
    edge.refusal = NO_LEADER;
    EtcdCaller needsLeader = new EtcdCaller(caller.connection(), caller.proof(), true);
    WaitingRoom.Ticket ticket =
        room.ticket(needsLeader, put(1, 1), WaitingRoom.DEFAULT_TIMEOUT_NANOS);
    ticket.outlastElection();
    ticket.run(result -> results.put(1L, result));

    edge.pass(2_900);
    assertThat(results).isEmpty();
    edge.pass(200);

    assertThat(results.get(1L).getError()).isEqualTo(NO_LEADER);
  }

  @Test
  void anOperationWaitsForTheFeatureLevelOfANewCluster() {
    edge.places = 0;
    edge.refusal = WireErrors.levelTooLow(1, 4);
    run(caller, put(1, 1));
    edge.pass(200);

    edge.places = 1;
    edge.pass(50);
    edge.finishOne();

    assertThat(results.get(1L).hasError()).isFalse();
  }

  @Test
  void aStaleReadDoesNotWaitBehindReadsThatNeedALeader() {
    edge.places = 0;
    edge.refusal = NO_LEADER;
    run(caller, get(1, Consistency.LINEARIZABLE));

    edge.places = 1;
    run(caller, get(2, Consistency.STALE));
    edge.finishOne();

    assertThat(results).containsOnlyKeys(2L);
  }

  private WaitingRoom.Ticket run(EtcdCaller from, Operation operation) {
    WaitingRoom.Ticket ticket = room.ticket(from, operation, WaitingRoom.DEFAULT_TIMEOUT_NANOS);
    ticket.run(result -> assertThat(results.put(operation.getId(), result)).isNull());
    return ticket;
  }

  private static Operation put(long id, int bytes) {
    PutRequest.Builder put = PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[bytes]));
    return Operation.newBuilder().setId(id).setPut(put).build();
  }

  private static Operation get(long id, Consistency consistency) {
    GetRequest.Builder get = GetRequest.newBuilder().setConsistency(consistency);
    return Operation.newBuilder().setId(id).setGet(get).build();
  }

  private static EtcdCaller caller() {
    Connection connection =
        new Connection(0) {
          @Override
          public void close(String why) {}
        };
    return new EtcdCaller(connection, new Proof.Nothing(), false);
  }

  /** Runs a few operations at a time and refuses the others at once. Its clock is manual. */
  private static final class SmallEdge implements WaitingRoom.Node {
    private record Running(Operation operation, Consumer<Result> then, List<String> releases) {}

    private record Timer(long atNanos, Runnable work) {}

    private final ArrayDeque<Running> running = new ArrayDeque<>();
    private final PriorityQueue<Timer> timers =
        new PriorityQueue<>(Comparator.comparingLong(Timer::atNanos));
    private int places;
    private int refusals;
    private Error refusal = FULL;
    private long nowNanos;

    void finishOne() {
      Running first = running.remove();
      if (first.releases().isEmpty()) {
        first.then().accept(Result.getDefaultInstance());
      }
    }

    void pass(long millis) {
      long end = nowNanos + TimeUnit.MILLISECONDS.toNanos(millis);
      while (!timers.isEmpty() && timers.element().atNanos() <= end) {
        Timer due = timers.remove();
        nowNanos = due.atNanos();
        due.work().run();
      }
      nowNanos = end;
    }

    @Override
    public WaitingRoom.Sending prepare(EtcdCaller caller, Consumer<Result> then) {
      List<String> releases = new ArrayList<>();
      return new WaitingRoom.Sending(
          operation -> {
            if (running.size() < places) {
              running.add(new Running(operation, then, releases));
            } else {
              refusals++;
              then.accept(Result.newBuilder().setError(refusal).build());
            }
          },
          () -> releases.add("released"));
    }

    @Override
    public boolean knowsLeader() {
      return !refusal.equals(NO_LEADER);
    }

    @Override
    public long nowNanos() {
      return nowNanos;
    }

    @Override
    public Scheduler.Timer after(long nanos, Runnable work) {
      FutureTask<Void> task = new FutureTask<>(work, null);
      timers.add(new Timer(nowNanos + nanos, task));
      return () -> task.cancel(false);
    }
  }
}
