package dev.palisade.client.internal.engine;

import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.ResultBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Sends a slow stale read to a second node, if its caller asked for that; the first answer counts
 * ("hedged requests", Dean and Barroso, The Tail at Scale, 2013). The retry budget limits how many
 * reads are sent twice, so that a slow cluster does not get twice the load.
 */
final class Hedges {
  private final Timers timers;
  private final Streams streams;
  private final LeaderTracker tracker;
  private final Backpressure backpressure;
  private final ClientEngine engine;
  private final TreeMap<String, SecondNode> nodes = new TreeMap<>();
  private int turn;

  Hedges(
      Timers timers,
      Streams streams,
      LeaderTracker tracker,
      Backpressure backpressure,
      ClientEngine engine) {
    this.timers = timers;
    this.streams = streams;
    this.tracker = tracker;
    this.backpressure = backpressure;
    this.engine = engine;
  }

  /** A call was made. */
  void added(Call call) {
    long delayNanos = call.hedgeAfterNanos();
    if (delayNanos > 0 && call.kind == Call.Kind.STALE_READ) {
      timers.schedule(() -> hedge(call), delayNanos);
    }
  }

  private void hedge(Call call) {
    String endpoint = call.hasEnded() ? null : nextEndpoint();
    if (endpoint != null && backpressure.mayRepeat()) {
      SecondNode node = nodes.get(endpoint);
      if (node == null) {
        node = new SecondNode(endpoint);
        nodes.put(endpoint, node);
        node.stream.start(node);
      }
      node.add(call);
      engine.onHedged();
    }
  }

  /**
   * The next node in turn that did not get the first request and is not suspected; null if there is
   * none.
   */
  private @Nullable String nextEndpoint() {
    Link first = tracker.current();
    List<String> others = tracker.suspected().without(tracker.members().endpoints());
    if (first != null) {
      others.remove(first.endpoint);
    }
    return others.isEmpty() ? null : others.get(turn++ % others.size());
  }

  void close() {
    List<SecondNode> all = List.copyOf(nodes.values());
    nodes.clear();
    all.forEach(node -> node.stream.cancel("the client was closed"));
  }

  /** A stream for second requests, which stays open for later ones. */
  private final class SecondNode implements OperationStream.Listener {
    private final String endpoint;
    private final OperationStream stream;
    private final TreeMap<Long, Call> sent = new TreeMap<>();
    private final List<Call> waiting = new ArrayList<>();
    private long lastId;

    SecondNode(String endpoint) {
      this.endpoint = endpoint;
      stream = streams.create(endpoint);
    }

    void add(Call call) {
      waiting.removeIf(Call::hasEnded); // A stream that hangs must not collect them.
      waiting.add(call);
      if (stream.isReady()) {
        ready();
      }
    }

    @Override
    public void ready() {
      waiting.removeIf(Call::hasEnded);
      sent.values().removeIf(Call::hasEnded);
      if (waiting.isEmpty()) {
        return;
      }
      OperationBatch.Builder batch = OperationBatch.newBuilder();
      for (Call call : waiting) {
        long leftMillis = (call.deadlineNanos - timers.nanoTime()) / 1_000_000;
        Operation.Builder operation =
            Operation.newBuilder().setId(++lastId).setTimeoutMillis((int) Math.max(1, leftMillis));
        call.fill(operation);
        batch.addOperations(operation);
        sent.put(lastId, call);
      }
      waiting.clear();
      stream.send(batch.build());
    }

    @Override
    public void received(ResultBatch results) {
      if (results.getSuspected()) {
        tracker.suspected().add(endpoint);
      }
      for (Result result : results.getResultsList()) {
        Call call = sent.remove(result.getId());
        // After an error, the answer of the first node decides.
        if (call != null && !call.hasEnded() && !result.hasError()) {
          engine.onHedgeAnswered(call, result);
        }
      }
    }

    @Override
    public void ended(String reason) {
      nodes.remove(endpoint, this);
    }
  }
}
