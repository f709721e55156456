package dev.palisade.client.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.OpenSessionResponse;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.OverloadedDetail;
import dev.palisade.proto.kv.PutResponse;
import dev.palisade.proto.kv.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a client with a session does with more calls than it can send. */
class BacklogTest {
  private static final long TIMEOUT_NANOS = 2_000_000_000;
  private static final String REFUSED = "refused: OVERLOADED";

  private final ManualTime time = new ManualTime();
  private final ScriptedStreams streams = new ScriptedStreams();
  private final ClientEngine engine =
      new ClientEngine(
          new EngineSettings(List.of("one:1"), 500, 250_000, 60_000), time, new Random(1), streams);

  /** What the leader has received and not answered. */
  private final ArrayDeque<Operation> received = new ArrayDeque<>();

  @BeforeEach
  void theSessionIsOpen() {
    put(1);
    time.passMillis(1);
    OpenSessionResponse.Builder session =
        OpenSessionResponse.newBuilder().setSession(7).setTtlMillis(60_000);
    streams.last().answer(next(), Result.newBuilder().setOpenSession(session));
    accept(1);
  }

  private List<RecordingCall> put(int count) {
    return put(count, TIMEOUT_NANOS);
  }

  private List<RecordingCall> put(int count, long timeoutNanos) {
    return add(count, () -> RecordingCall.put("k", time.nanoTime() + timeoutNanos));
  }

  private List<RecordingCall> add(int count, Supplier<RecordingCall> call) {
    List<RecordingCall> calls = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      calls.add(call.get());
    }
    calls.forEach(engine::add);
    engine.flush();
    return calls;
  }

  private boolean hasNext() {
    streams.last().batches.forEach(batch -> received.addAll(batch.getOperationsList()));
    streams.last().batches.clear();
    return !received.isEmpty();
  }

  private Operation next() {
    assertThat(hasNext()).as("the client sent another operation").isTrue();
    return received.removeFirst();
  }

  private void accept(int most) {
    for (int i = 0; i < most && hasNext(); i++) {
      streams.last().answer(next(), Result.newBuilder().setPut(PutResponse.getDefaultInstance()));
    }
  }

  private void refuse(Operation operation) {
    Error.Builder error =
        Error.newBuilder()
            .setCode(ErrorCode.OVERLOADED)
            .setOverloaded(OverloadedDetail.newBuilder().setRetryAfterMillis(20));
    streams.last().answer(operation, Result.newBuilder().setError(error));
  }

  /** Every 10 ms, users make 30 calls and the leader answers 10. It refuses one each 100 ms. */
  private List<RecordingCall> overload(int millis) {
    return overload(millis, () -> RecordingCall.put("k", time.nanoTime() + TIMEOUT_NANOS));
  }

  private List<RecordingCall> overload(int millis, Supplier<RecordingCall> call) {
    List<RecordingCall> calls = new ArrayList<>();
    for (int at = 0; at < millis; at += 10) {
      calls.addAll(add(30, call));
      if (at % 100 == 0) {
        refuse(next());
      }
      accept(10);
      time.passMillis(10);
    }
    return calls;
  }

  /** The leader answers 10 calls every 10 ms. */
  private void workOff(int millis) {
    for (int at = 0; at < millis; at += 10) {
      accept(10);
      time.passMillis(10);
    }
  }

  @Test
  void aRenewalPassesCallsThatFillTheWindow() {
    put(1);
    refuse(next());
    put(2_000, 10 * TIMEOUT_NANOS);
    Supplier<ClockReading> clocks = () -> new ClockReading(time.nanoTime(), time.nanoTime());
    LeaseKeeper.Holder holder =
        new LeaseKeeper.Holder() {
          @Override
          public boolean wantsRenewal() {
            return true;
          }

          @Override
          public void renewed(LeaseWindow window) {}

          @Override
          public void lost(LeaseLoss loss) {}
        };
    var unused =
        new LeaseKeeper(time, clocks, engine::add)
            .keep(7, 0, new LeaseWindow(clocks.get(), 900_000_000), holder);
    time.passMillis(400);

    assertThat(hasNext()).isTrue();
    assertThat(received).hasSizeLessThan(2_000).anyMatch(Operation::hasRenewLeases);
  }

  @Test
  void aRefusedMutationDoesNotStopTheOthersWhileItPauses() {
    RecordingCall refused = put(1).get(0);
    refuse(next());
    List<RecordingCall> others = put(2 * AckWindow.SIZE);
    accept(Integer.MAX_VALUE);
    assertThat(others).allMatch(call -> call.end.equals("answered"));

    time.passMillis(50);
    accept(1);
    assertThat(refused.end).isEqualTo("answered");
  }

  @Test
  void aRefusedMutationThatMayBeAppliedKeepsItsSequenceAndIsSentBeforeThoseThatWaitForIt() {
    put(1);
    long sequence = next().getOnce().getSequence();
    streams.say("one:1", "leader", 1);
    streams.last().breakOff();
    time.passMillis(600);
    refuse(next());
    List<RecordingCall> others = put(2 * AckWindow.SIZE);
    accept(Integer.MAX_VALUE);
    assertThat(others).anyMatch(call -> call.end.isEmpty());

    time.passMillis(50);
    assertThat(hasNext()).isTrue();
    assertThat(received.getFirst().getOnce().getSequence()).isEqualTo(sequence);
    accept(Integer.MAX_VALUE);
    assertThat(others).allMatch(call -> call.end.equals("answered"));
  }

  @Test
  void aBurstThatTheLeaderCanAnswerInTimeLosesNoCall() {
    List<RecordingCall> first = put(20);
    refuse(next());
    List<RecordingCall> burst = put(1_500);
    workOff(1_600);
    assertThat(first).allMatch(call -> call.end.equals("answered"));
    assertThat(burst).allMatch(call -> call.end.equals("answered"));
  }

  @Test
  void onceOvertakenCallsRunOutOfTimeTheExcessIsRefusedEarlyAndNothingIsRepeated() {
    overload(2_000);
    long retries = engine.counts().retries();
    List<RecordingCall> calls = overload(500);
    overload(100);
    assertThat(calls).allMatch(call -> call.end.equals("answered") || call.end.equals(REFUSED));
    assertThat(calls).filteredOn(call -> call.end.equals("answered")).hasSizeGreaterThan(450);
    assertThat(engine.counts().throttled()).isGreaterThan(900);
    assertThat(engine.counts().retries()).isEqualTo(retries);
  }

  @Test
  void anOverflowSparesMorePatientCalls() {
    overload(2_000);
    List<RecordingCall> patient = put(1_500, 10 * TIMEOUT_NANOS);
    workOff(1_600);
    assertThat(patient).allMatch(call -> call.end.equals("answered"));
  }

  @Test
  void afterAnOverflowABurstWaitsAgain() {
    overload(2_000);
    workOff(1_100);
    List<RecordingCall> burst = put(1_500);
    workOff(1_600);
    assertThat(burst).allMatch(call -> call.end.equals("answered"));
  }

  @Test
  void afterAnOverflowCallsStillWaitForANewLeader() {
    overload(2_000);
    accept(Integer.MAX_VALUE);
    streams.last().breakOff();
    List<RecordingCall> later = put(100);
    time.passMillis(300);
    assertThat(later).allMatch(call -> call.end.isEmpty());
  }

  @Test
  void callsAreNotRefusedForOverloadOnceTheLeaderIsSilent() {
    overload(2_000);
    for (int at = 0; at < 1_100; at += 10) {
      put(30);
      time.passMillis(10);
    }
    long refused = engine.counts().throttled();
    put(100);
    time.passMillis(300);
    assertThat(engine.counts().throttled()).isEqualTo(refused);
  }

  @Test
  void aLateCallBeginsAnOverflowOnlyIfItWasOvertakenAndTheLeaderRefusesCalls() {
    CallQueue queue = new CallQueue();
    List<RecordingCall> waiting = new ArrayList<>();
    for (int order = 1; order <= 100; order++) {
      RecordingCall call = RecordingCall.put("k", TIMEOUT_NANOS);
      call.order = order;
      queue.addLast(call);
      waiting.add(call);
    }
    long late = TIMEOUT_NANOS - 1;
    assertThat(queue.takeExcess(true, late)).as("not overtaken").isNull();
    queue.remove(waiting.get(99));
    assertThat(queue.takeExcess(false, late)).as("the leader refuses nothing").isNull();
    assertThat(queue.takeExcess(true, late)).isSameAs(waiting.get(0));
  }

  @Test
  void anOverflowDoesNotGiveUpMutationsThatMayHaveBeenApplied() {
    overload(2_000);
    accept(Integer.MAX_VALUE);
    List<RecordingCall> inFlight = put(10);
    streams.last().breakOff();
    received.clear();
    streams.say("one:1", "leader", 2);
    time.passMillis(500);
    refuse(next());
    workOff(200);
    assertThat(inFlight).allMatch(call -> call.end.equals("answered"));
  }

  @Test
  void anOverflowOfReadsDoesNotGiveUpOpeningASession() {
    overload(6_000, () -> RecordingCall.get("k", time.nanoTime() + 3 * TIMEOUT_NANOS));
    accept(Integer.MAX_VALUE);
    RecordingCall put = put(1).get(0);
    streams.last().refuse(next(), ErrorCode.SESSION_EXPIRED, Error.Outcome.REFUSED);
    time.passMillis(1);
    refuse(next());
    time.passMillis(50);
    assertThat(put.end).isEmpty();
    assertThat(next().hasOpenSession()).isTrue();
  }

  @Test
  void anOverflowOfReadsDoesNotRefuseAWaitForALock() {
    RecordingCall read = RecordingCall.get("k", TIMEOUT_NANOS);
    Overflow overflow = new Overflow();
    overflow.overtaken(read, TIMEOUT_NANOS - 1);
    assertThat(overflow.refuses(read, TIMEOUT_NANOS - 1)).isTrue();
    assertThat(overflow.refuses(RecordingCall.patientGet("k", TIMEOUT_NANOS, 5), TIMEOUT_NANOS - 1))
        .isFalse();
  }

  @Test
  void theWindowGrowsSlowlyAfterARefusalAndQuicklyLater() {
    SendWindow window = new SendWindow(0);
    window.refused(1_000, 0);
    IntStream.range(0, 640).forEach(answer -> window.accepted(999_000_000));
    assertThat(window.calls()).isEqualTo(720);
    IntStream.range(0, 640).forEach(answer -> window.accepted(1_000_000_000));
    assertThat(window.calls()).isEqualTo(880);
  }

  @Test
  void aStallLeavesTheWindowRoomForWhatTheLeaderJustManaged() {
    long milli = 1_000_000;
    SendWindow window = new SendWindow(0);
    IntStream.rangeClosed(1, 20_000).forEach(answer -> window.accepted(answer * milli / 20));
    IntStream.range(1_000, 1_900).forEach(at -> window.refused(window.calls(), at * milli));
    assertThat(window.calls()).isEqualTo(600);
    IntStream.range(1_900, 3_000).forEach(at -> window.refused(window.calls(), at * milli));
    assertThat(window.calls()).as("the stall lasts").isEqualTo(SendWindow.LEAST);
  }
}
