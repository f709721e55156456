package dev.palisade.sim.client;

import dev.palisade.client.internal.engine.OperationStream;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.ResultBatch;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One {@code Execute} stream between a client and a node. Each direction keeps its order and may
 * stall. If the stream breaks, messages in transit are lost, and each end notices it at its own
 * time.
 *
 * <pre>
 *   engine ── toNode ───▶ NodeEnd ──▶ the server's edge
 *   engine ◀── toClient ─ NodeEnd ◀── results
 * </pre>
 *
 * <p>This is the client's end. Not thread-safe.
 */
final class SimStream implements OperationStream {
  private static final double SILENT_END_CHANCE = 0.15;

  private final World world;
  private final Rng rng;
  private final OutcomeCounts counts;
  private final OrderedChannel toNode;
  private final OrderedChannel toClient;
  private final NodeEnd nodeEnd;
  private final boolean isPinned;

  /** The client's open streams. */
  private final Set<SimStream> open;

  /** Null once the client no longer listens. */
  private @Nullable Listener listener;

  private boolean waitsForRoom;
  private boolean isNodeGone;

  SimStream(World world, Rng rng, SimNode node, SimStreams client) {
    this.world = world;
    this.rng = rng;
    this.counts = client.counts();
    this.open = client.open();
    isPinned = client.isPinned();
    toNode = new OrderedChannel(world, this::breakOff);
    toClient = new OrderedChannel(world, this::breakOff);
    nodeEnd = new NodeEnd(world, node, this, client.proof(), client.newOrderCheck());
  }

  SimNode node() {
    return nodeEnd.node();
  }

  OrderedChannel toClient() {
    return toClient;
  }

  @Override
  public void start(Listener events) {
    listener = events;
    open.add(this);
    toNode.carry(nodeEnd::connect);
  }

  @Override
  public boolean isReady() {
    waitsForRoom = !toNode.hasRoom() || !nodeEnd.hasRoom();
    return !waitsForRoom;
  }

  @Override
  public void send(OperationBatch batch) {
    for (Operation operation : batch.getOperationsList()) {
      counts.sent(operation);
    }
    OperationBatch sent = isPinned ? batch.toBuilder().clearRedirect().build() : batch;
    toNode.carry(() -> nodeEnd.received(sent));
    if (node().isRunning()) {
      resetIfNodeWasGone();
    }
    if (world.network().breaksStream()) {
      breakOff();
    }
  }

  @Override
  public void halfClose() {
    toNode.carry(nodeEnd::clientDone);
  }

  /** What was sent before still arrives. */
  @Override
  public void cancel(String reason) {
    listener = null;
    open.remove(this);
    toClient.cut();
    toNode.carry(nodeEnd::end);
  }

  /** The node has accepted a batch, or has opened the stream. */
  void nodeTakesMore() {
    toClient.carry(
        () -> {
          if (listener != null) {
            listener.ready();
          }
        });
  }

  /** As above, if the client had to wait. */
  void nodeTook() {
    if (waitsForRoom) {
      waitsForRoom = false;
      nodeTakesMore();
    }
  }

  void received(ResultBatch results) {
    if (listener != null) {
      listener.received(results);
    }
  }

  /** The client learns that the stream has ended. */
  void ended(String reason) {
    Listener told = listener;
    listener = null;
    open.remove(this);
    if (told != null) {
      told.ended(reason);
    }
  }

  /** Messages in transit are lost, and each end notices later. */
  void breakOff() {
    world.trace().note("a stream to " + node().id() + " breaks");
    toNode.cut();
    toClient.cut();
    endAfter(rng.around(100_000_000), "the connection broke");
    world.scheduler().after(rng.around(100_000_000), nodeEnd::end);
  }

  /** The process is gone. Its operating system says so soon, unless the machine is gone too. */
  void nodeGone(String reason) {
    toNode.cut();
    isNodeGone = true;
    boolean silent = rng.chance(SILENT_END_CHANCE);
    endAfter(silent ? OrderedChannel.KEEP_ALIVE_NANOS : world.network().streamDelayNanos(), reason);
  }

  /** The client's connection reaches the node again, which knows nothing of the old stream. */
  void resetIfNodeWasGone() {
    if (isNodeGone) {
      endAfter(0, "connection reset");
    }
  }

  private void endAfter(long delayNanos, String reason) {
    world.scheduler().after(delayNanos, () -> ended(reason));
  }
}
