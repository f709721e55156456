package dev.palisade.client.internal.engine;

import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.ResultBatch;
import java.util.List;

/** One stream to one endpoint, and the calls that wait for an answer on it. */
final class Link implements OperationStream.Listener {
  private static final long LATELY_NANOS = 1_000_000_000;

  /** After so many late answers in a row, the node counts as slow. */
  private static final int LATE_IF_SLOW = 2;

  private static final int SILENCES_IF_SLOW = 4;

  /** A node that forwards calls may have to wait for an election, and for many other clients. */
  private static final long LONGEST_PATIENCE_NANOS = 3_000_000_000L;

  final String endpoint;

  /** The term in which a node said that this endpoint leads; 0 for none. */
  long term;

  /** Whether it has answered as leader. */
  boolean confirmed;

  /** Whether the stream has reached the endpoint. */
  boolean open;

  /** When the last message arrived, or when calls started to wait on it. */
  long lastProgressNanos;

  /** The number of calls on it that need the leader and whose answer is due. */
  int leaderCalls;

  /** Whether its silence has caused a search since its last message. */
  boolean wasDoubted;

  private final Timers timers;
  private final ClientEngine engine;
  private final LeaderTracker tracker;
  private final CallTable calls = new CallTable();
  private final OperationStream stream;
  private boolean abandoned;
  private int lateAnswers;

  /** How long the calls that wait can afford to wait, and still try another way. */
  private long affordableNanos;

  private boolean hasRenewal;

  Link(
      String endpoint,
      OperationStream stream,
      Timers timers,
      ClientEngine engine,
      LeaderTracker tracker) {
    this.endpoint = endpoint;
    this.stream = stream;
    this.timers = timers;
    this.engine = engine;
    this.tracker = tracker;
  }

  /** Opens the stream; {@link #ready} or {@link #ended} follows. */
  void start() {
    stream.start(this);
  }

  boolean isReady() {
    return open && !abandoned && stream.isReady();
  }

  /** Whether its endpoint has answered as leader, and has not been silent for a second. */
  boolean isServing(long nowNanos) {
    return confirmed && nowNanos - lastProgressNanos < LATELY_NANOS;
  }

  /** A slow leader gets longer, or each call would add a question to every node to its load. */
  boolean isSilent(long nowNanos) {
    int silences = lateAnswers == LATE_IF_SLOW ? SILENCES_IF_SLOW : 1;
    long limitNanos = Math.max(silences * tracker.silenceNanos(), patienceNanos(nowNanos));
    return leaderCalls > 0 && nowNanos - lastProgressNanos > limitNanos;
  }

  /** No program waits for a renewal or a keep-alive, so they need not leave a busy node. */
  private long patienceNanos(long nowNanos) {
    if (isDetour(nowNanos) || engine.isIdle()) {
      return affordableNanos;
    }
    return hasRenewal && engine.isFrugal() ? affordableNanos / 4 : 0;
  }

  /** Whether its node forwards the calls to the leader, instead of naming the leader. */
  boolean isDetour(long nowNanos) {
    return tracker.isDetour(this, nowNanos);
  }

  /** Adds a call and gives it an id; the caller then sends it in a batch. */
  long add(Call call, long nowNanos) {
    call.enter(Call.Place.LINK);
    call.link = this;
    long id = calls.add(call);
    if (call.needsLeader()) {
      if (call.patienceNanos == 0) {
        expectAnswer(call, nowNanos);
      } else {
        timers.schedule(() -> endPatience(call, id), call.patienceNanos);
      }
    }
    return id;
  }

  private void endPatience(Call call, long id) {
    if (call.link == this && call.id == id) {
      expectAnswer(call, timers.nanoTime());
    }
  }

  /** From now on the leader counts as silent if it does not answer. */
  private void expectAnswer(Call call, long nowNanos) {
    call.isOwed = true;
    if (leaderCalls++ == 0) {
      lastProgressNanos = nowNanos;
      affordableNanos = LONGEST_PATIENCE_NANOS;
      hasRenewal = false;
    }
    hasRenewal |= call.isRenewal();
    affordableNanos = Math.min(affordableNanos, (call.neededByNanos() - nowNanos) / 2);
  }

  /** Removes a call that ended in another way. */
  void remove(Call call) {
    if (calls.remove(call.id) != null) {
      left(call);
    }
  }

  private void left(Call call) {
    call.leave(Call.Place.LINK);
    call.link = null;
    if (call.isOwed) {
      call.isOwed = false;
      leaderCalls--;
      Invariant.check(leaderCalls >= 0, "a link counts its calls", leaderCalls, calls.size());
    }
  }

  void send(OperationBatch batch) {
    stream.send(batch);
  }

  /** Removes all calls, in the order of their arrival. */
  List<Call> removeAll() {
    List<Call> all = calls.removeAll();
    all.forEach(this::left);
    return all;
  }

  /** Sends nothing more; answers still arrive. */
  void halfClose() {
    stream.halfClose();
  }

  /** Ends the stream at once; no further event follows. */
  void abandon(String reason) {
    abandoned = true;
    stream.cancel(reason);
  }

  @Override
  public void ready() {
    if (!abandoned) {
      open = true;
      engine.onReady(this);
    }
  }

  @Override
  public void received(ResultBatch results) {
    if (abandoned) {
      return;
    }
    long now = timers.nanoTime();
    boolean isLate =
        wasDoubted || (leaderCalls > 0 && now - lastProgressNanos > tracker.silenceNanos());
    lateAnswers = isLate ? Math.min(lateAnswers + 1, LATE_IF_SLOW) : 0;
    wasDoubted = false;
    lastProgressNanos = now;
    for (Result result : results.getResultsList()) {
      Call call = calls.remove(result.getId());
      if (call != null) {
        left(call);
        engine.onResult(this, call, result);
      }
    }
    if (results.getSuspected() && !abandoned) {
      tracker.onSuspected(this);
    }
    engine.onResultsEnd();
  }

  @Override
  public void ended(String reason) {
    if (!abandoned) {
      abandoned = true;
      engine.onBroken(this, reason);
    }
  }
}
