package dev.palisade.client.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Error.Outcome;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.NotLeaderDetail;
import dev.palisade.proto.kv.Once;
import dev.palisade.proto.kv.OpenSessionResponse;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.PutResponse;
import dev.palisade.proto.kv.Result;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The client without a thread or a socket: a test says what arrives, and when. */
final class ClientEngineTest {
  private static final String ONE = "one:1";
  private static final String TWO = "two:1";
  private static final long TTL_MILLIS = 6_000;

  private final ManualTime time = new ManualTime();
  private final ScriptedStreams streams = new ScriptedStreams();
  private final ClientEngine engine = engine(TTL_MILLIS);

  private ClientEngine engine(long sessionTtlMillis) {
    EngineSettings settings = new EngineSettings(List.of(ONE, TWO), 500, 250, sessionTtlMillis);
    return new ClientEngine(settings, time, new Random(1), streams);
  }

  private RecordingCall put(String key) {
    RecordingCall call = RecordingCall.put(key, time.nanoTime() + 30_000_000_000L);
    engine.add(call);
    engine.flush();
    return call;
  }

  /** Lets the engine open this session; mutations leave from then on. */
  private void openSession(long session) {
    time.passMillis(1);
    Operation open = streams.last().lastOperation();
    assertThat(open.hasOpenSession()).as("asks for a session").isTrue();
    streams
        .last()
        .answer(
            open,
            Result.newBuilder()
                .setOpenSession(
                    OpenSessionResponse.newBuilder().setSession(session).setTtlMillis(TTL_MILLIS)));
  }

  private static Result.Builder done() {
    return Result.newBuilder().setPut(PutResponse.newBuilder().setRevision(2));
  }

  private static Once once(Operation put) {
    return put.getOnce();
  }

  @Test
  void aLeaderIsFoundAlthoughEveryNodeTakesSecondsToAnswer() {
    streams.delayStatuses(time, 3_000);
    streams.say(ONE, "follower", 2);
    streams.say(TWO, "leader", 2);
    put("a");
    streams.last().breakOff();

    time.passMillis(3_600);

    assertThat(streams.last().endpoint).isEqualTo(TWO);
  }

  @Test
  void inALongOutageEachNodeIsAskedOnceASecondAndTheNextSearchIsQuickAgain() {
    put("a");
    streams.last().breakOff();
    time.passMillis(12_000);
    streams.statusAsked = 0;

    time.passMillis(5_000);
    assertThat(streams.statusAsked).isEqualTo(2 * 5);

    streams.say(TWO, "leader", 2);
    time.passMillis(1_000);
    assertThat(streams.last().endpoint).isEqualTo(TWO);
    streams.statuses.clear();
    streams.last().breakOff();
    time.passMillis(50);
    streams.say(ONE, "leader", 3);
    time.passMillis(100);
    assertThat(streams.last().endpoint).isEqualTo(ONE);
  }

  @Test
  void aLeaderThatIsAlwaysSlowCausesNoSearchForEachCall() {
    streams.say(ONE, "leader", 1);
    put("a");
    openSession(7);
    streams.last().answer(streams.last().lastOperation(), done());

    assertThat(Stream.of(800, 800, 800, 800, 1_200, 10, 400).map(this::searchesWhileAPutTakes))
        .containsExactly(true, true, false, false, true, false, true);
  }

  private boolean searchesWhileAPutTakes(int millis) {
    put("a");
    int before = streams.statusAsked;
    time.passMillis(millis);
    boolean hasSearched = streams.statusAsked > before;
    streams.last().answer(streams.last().lastOperation(), done());
    return hasSearched;
  }

  @Test
  void aSlowAttemptToConnectContinuesDuringTheSearch() {
    streams.isConnecting = true;
    put("a");

    time.passMillis(501);

    assertThat(streams.statusAsked).isPositive();
    assertThat(streams.dropped).isEmpty();
  }

  @Test
  void openingASessionMayTakeAsLongAsItsFirstMutationWaits() {
    streams.say(ONE, "leader", 1);
    put("a");

    time.passMillis(25_000);

    assertThat(streams.last().operations()).singleElement().matches(Operation::hasOpenSession);
  }

  @Test
  void callsThatWaitTogetherLeaveInOneBatch() {
    put("a");
    put("b");
    put("c");
    openSession(7);
    assertThat(streams.last().batches).hasSize(2);
    assertThat(streams.last().batches.get(1).getOperationsList())
        .extracting(operation -> once(operation).getSequence())
        .containsExactly(1L, 2L, 3L);
  }

  @Test
  void aBrokenStreamSendsAMutationAgainUnderItsSequence() {
    streams.say(TWO, "leader", 2);
    RecordingCall put = put("a");
    openSession(7);
    ScriptedStreams.Stream first = streams.last();
    first.breakOff();
    time.passMillis(100);
    ScriptedStreams.Stream second = streams.last();
    assertThat(second.endpoint).isEqualTo(TWO);
    assertThat(once(second.lastOperation())).isEqualTo(once(first.lastOperation()));
    second.answer(second.lastOperation(), done());
    assertThat(put.end).isEqualTo("answered");
  }

  @Test
  void withoutASessionABrokenStreamLeavesASentMutationUnknown() {
    ClientEngine plain = engine(0);
    RecordingCall put = RecordingCall.put("a", time.nanoTime() + 1_000_000_000);
    RecordingCall get = RecordingCall.get("a", time.nanoTime() + 1_000_000_000);
    plain.add(put);
    plain.add(get);
    plain.flush();
    streams.last().breakOff();
    assertThat(put.end).isEqualTo("unknown: the stream to one:1 broke: reset");
    assertThat(get.end).as("a read can be sent again").isEmpty();
  }

  @Test
  void withoutASessionAnOverloadWithAnUnknownOutcomeIsNotRepeated() {
    ClientEngine plain = engine(0);
    RecordingCall put = RecordingCall.put("a", time.nanoTime() + 1_000_000_000);
    plain.add(put);
    plain.flush();
    Error.Builder overload =
        Error.newBuilder().setCode(ErrorCode.OVERLOADED).setOutcome(Error.Outcome.UNKNOWN);
    streams.last().answer(streams.last().lastOperation(), Result.newBuilder().setError(overload));
    assertThat(put.end).startsWith("unknown");
  }

  @Test
  void aMutationMovesToANewSessionOnlyIfItWasCertainlyNotApplied() {
    streams.say(ONE, "leader", 2);
    RecordingCall sentTwice = put("a");
    openSession(7);
    streams.last().breakOff();
    time.passMillis(100);
    ScriptedStreams.Stream again = streams.last();
    Operation repeated = again.lastOperation();
    RecordingCall sentOnce = put("b");
    Operation fresh = again.lastOperation();
    again.refuse(repeated, ErrorCode.SESSION_EXPIRED, Outcome.REFUSED);
    assertThat(sentTwice.end).isEqualTo("unknown: its session expired");
    again.refuse(fresh, ErrorCode.SESSION_EXPIRED, Outcome.REFUSED);
    openSession(8);
    assertThat(once(again.lastOperation()).getSession()).isEqualTo(8);
    assertThat(once(again.lastOperation()).getSequence()).isEqualTo(1);
    again.answer(again.lastOperation(), done());
    assertThat(sentOnce.end).isEqualTo("answered");
  }

  @Test
  void aKeepAliveThatIsRefusedForAnotherReasonLeavesTheSessionAlive() {
    put("a");
    openSession(7);
    streams.last().answer(streams.last().lastOperation(), done());
    time.passMillis(TTL_MILLIS / 3 + 1);
    Operation keepAlive = streams.last().lastOperation();
    assertThat(keepAlive.getKeepAlive().getSession()).isEqualTo(7);
    streams.last().refuse(keepAlive, ErrorCode.DEADLINE, Outcome.REFUSED);
    put("b");
    assertThat(once(streams.last().lastOperation()).getSession()).isEqualTo(7);
  }

  @Test
  void aSessionThatAKeepAliveFindsExpiredIsReplaced() {
    put("a");
    openSession(7);
    streams.last().answer(streams.last().lastOperation(), done());
    time.passMillis(TTL_MILLIS / 3 + 1);
    Operation keepAlive = streams.last().lastOperation();
    streams.last().refuse(keepAlive, ErrorCode.SESSION_EXPIRED, Outcome.REFUSED);
    put("b");
    openSession(8);
    assertThat(once(streams.last().lastOperation()).getSession()).isEqualTo(8);
  }

  @Test
  void mutationsOutliveAnAttemptToOpenASessionThatTookTooLong() {
    RecordingCall put = put("a");
    time.passMillis(1);
    streams.last().refuse(streams.last().lastOperation(), ErrorCode.DEADLINE, Outcome.REFUSED);
    assertThat(put.end).isEmpty();
    openSession(7);
    streams.last().answer(streams.last().lastOperation(), done());
    assertThat(put.end).isEqualTo("answered");
  }

  @Test
  void aMutationThatWasSentIsUnknownAtItsDeadlineAndOneThatWasNotIsTimedOut() {
    put("a");
    openSession(7);
    RecordingCall sent = RecordingCall.put("b", time.nanoTime() + 100_000_000);
    engine.add(sent);
    engine.flush();
    streams.last().breakOff();
    RecordingCall waiting = RecordingCall.put("c", time.nanoTime() + 100_000_000);
    engine.add(waiting);
    time.passMillis(200);
    assertThat(sent.end).isEqualTo("unknown: the deadline passed");
    assertThat(waiting.end).isEqualTo("timed out");
  }

  @Test
  void aHintIsFollowedWithoutASearch() {
    RecordingCall get = RecordingCall.get("a", time.nanoTime() + 1_000_000_000);
    engine.add(get);
    engine.flush();
    ScriptedStreams.Stream first = streams.last();
    Error error =
        Error.newBuilder()
            .setCode(ErrorCode.NOT_LEADER)
            .setNotLeader(NotLeaderDetail.newBuilder().setLeaderEndpoint(TWO).setTerm(3))
            .build();
    first.answer(first.lastOperation(), Result.newBuilder().setError(error));
    assertThat(streams.last().endpoint).isEqualTo(TWO);
    assertThat(streams.last().lastOperation().hasGet()).isTrue();
    assertThat(first.halfClosed).isTrue();
  }

  @Test
  void aLeaderThatHoldsAnAnswerBackOnPurposeIsNotTakenForSilent() {
    streams.say(TWO, "leader", 2);
    ClientEngine plain = engine(0);
    long deadline = time.nanoTime() + 30_000_000_000L;
    RecordingCall wait = RecordingCall.patientGet("a", deadline, 2_000_000_000L);
    plain.add(wait);
    plain.flush();
    time.passMillis(2_200);
    assertThat(streams.statusAsked).isZero();
    assertThat(streams.last().endpoint).isEqualTo(ONE);
    time.passMillis(300);
    assertThat(streams.last().endpoint).as("it owed an answer by then").isEqualTo(TWO);
    streams.last().answer(streams.last().lastOperation(), done());
    assertThat(wait.end).isEqualTo("answered");
  }

  @Test
  void whoClosesTheClientWhenACallEndsEndsTheOthersOnce() {
    ClientEngine plain = engine(0);
    RecordingCall first = RecordingCall.put("a", time.nanoTime() + 1_000_000_000);
    RecordingCall second = RecordingCall.put("b", time.nanoTime() + 1_000_000_000);
    RecordingCall read = RecordingCall.get("c", time.nanoTime() + 1_000_000_000);
    first.atEnd = () -> plain.close(() -> {});
    List.of(first, second, read).forEach(plain::add);
    plain.flush();
    streams.last().breakOff();
    assertThat(first.end).isEqualTo("unknown: the stream to one:1 broke: reset");
    assertThat(second.end).startsWith("unknown").doesNotContain("reset");
    assertThat(read.end).isEqualTo("closed");
  }

  @Test
  void closingEndsEveryCallAndTheSession() {
    RecordingCall sent = put("a");
    openSession(7);
    RecordingCall waiting = RecordingCall.put("b", time.nanoTime() + 1_000_000_000);
    engine.add(waiting);
    boolean[] closed = new boolean[1];
    engine.close(() -> closed[0] = true);
    assertThat(sent.end).isEqualTo("unknown: the client was closed");
    assertThat(waiting.end).isEqualTo("closed");
    assertThat(streams.last().lastOperation().getCloseSession().getSession()).isEqualTo(7);
    assertThat(closed[0]).as("before the node has answered").isFalse();
    streams.last().breakOff();
    assertThat(closed[0]).isTrue();
  }
}
