package dev.palisade.sim.client;

import dev.palisade.client.internal.engine.ChangeStream;
import dev.palisade.kv.edge.watch.EventEncoding;
import dev.palisade.kv.edge.watch.WatchSink;
import dev.palisade.kv.edge.watch.WatchStream;
import dev.palisade.proto.kv.WatchRequest;
import dev.palisade.proto.kv.WatchResponse;
import dev.palisade.proto.kv.WatchRevision;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.ProcessEdge;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * One stream of watches between a client and a node, with both of its ends. Like a {@link
 * SimStream}, it keeps the order in each direction, may stall, and loses the messages in transit
 * when it breaks. Only views ask for progress, so the node's end also does with each start: the new
 * watch then lacks the most. Not thread-safe.
 */
final class SimChangeStream implements ChangeStream, WatchSink, ProcessEdge.Client {
  private final World world;
  private final Rng rng;
  private final SimNode node;
  private final OrderedChannel toNode;
  private final OrderedChannel toClient;
  private final ArrayDeque<WatchRequest> inbox = new ArrayDeque<>();

  /** Null when the client no longer listens. */
  private @Nullable Listener listener;

  private @Nullable ProcessEdge edge;
  private @Nullable WatchStream server;
  private int requested;

  /** The message into which fragments are being joined, and the bytes of events that it lacks. */
  private WatchResponse.@Nullable Builder joined;

  private long lackingBytes;
  private boolean waitsForRoom;
  private boolean over;

  SimChangeStream(World world, Rng rng, SimNode node) {
    this.world = world;
    this.rng = rng;
    this.node = node;
    toNode = new OrderedChannel(world, this::breakOff);
    toClient = new OrderedChannel(world, this::breakOff);
  }

  // The client's end.

  @Override
  public void start(Listener events) {
    listener = events;
    toNode.carry(this::connect);
  }

  @Override
  public void send(WatchRequest request) {
    toNode.carry(
        () -> {
          inbox.addLast(request);
          node.deliver(this::take);
        });
  }

  @Override
  public void cancel(String reason) {
    listener = null;
    toClient.cut();
    toNode.carry(() -> node.deliver(this::end));
  }

  private void ended(String reason) {
    Listener told = listener;
    listener = null;
    if (told != null) {
      told.ended(reason);
    }
  }

  /** Messages in transit are lost, and each end notices later. */
  private void breakOff() {
    world.trace().note("a stream of watches to " + node.id() + " breaks");
    toNode.cut();
    toClient.cut();
    world.scheduler().after(rng.around(100_000_000), () -> ended("the connection broke"));
    world.scheduler().after(rng.around(100_000_000), () -> node.deliver(this::end));
  }

  private void nodeGone(String reason) {
    toNode.cut();
    world.scheduler().after(world.network().streamDelayNanos(), () -> ended(reason));
  }

  // The node's end.

  private void connect() {
    if (node.isRunning()) {
      node.deliver(this::accept);
    } else {
      nodeGone("connection refused");
    }
  }

  private void accept() {
    ProcessEdge reached = node.edge();
    if (reached != null && !over) {
      edge = reached;
      server = reached.watch(this, this);
      toClient.carry(
          () -> {
            if (listener != null) {
              listener.ready();
            }
          });
      take();
    }
  }

  private void take() {
    WatchStream stream = server;
    while (stream != null && !over && requested > 0 && !inbox.isEmpty()) {
      requested--;
      WatchRequest request = inbox.removeFirst();
      stream.take(
          request.toBuilder()
              .setProgress(request.getProgress() || request.getStartCount() > 0)
              .build());
    }
  }

  private void end() {
    if (!over && server != null) {
      over = true;
      if (edge != null) {
        edge.closed(this);
      }
      server.end();
    }
  }

  @Override
  public boolean isReady() {
    waitsForRoom = !toClient.hasRoom();
    return !over && !waitsForRoom;
  }

  @Override
  public void joinFragments(long eventBytes) {
    joined = WatchResponse.newBuilder();
    lackingBytes = eventBytes;
  }

  @Override
  public void send(WatchResponse response) {
    if (joined == null) {
      carry(response);
    } else if (response.getItems(0).hasEnded()) {
      end();
      breakOff();
    } else {
      join(joined, response);
    }
  }

  private void join(WatchResponse.Builder message, WatchResponse next) {
    WatchRevision fragment = next.getItems(0).getRevision();
    lackingBytes -=
        fragment.getEventsList().stream().mapToInt(EventEncoding.NATIVE.bytesOf()).sum();
    if (next.getItemsCount() > 1 || Long.signum(lackingBytes) != (fragment.getFragment() ? 1 : 0)) {
      throw new Violation(
          Oracle.WATCHES, "a long message does not consist of the events that were announced");
    }
    if (message.getItemsCount() == 0) {
      message.mergeFrom(next);
    } else {
      message
          .getItemsBuilder(0)
          .getRevisionBuilder()
          .clearFragment()
          .addAllEvents(fragment.getEventsList());
    }
    joined = fragment.getFragment() ? message : null;
    carry(joined == null ? message.build() : null);
  }

  /** Null stands for a part of a message, which takes room but tells the client nothing. */
  private void carry(@Nullable WatchResponse response) {
    toClient.carry(
        () -> {
          if (listener != null && response != null) {
            listener.received(response);
          }
          if (waitsForRoom) {
            waitsForRoom = false;
            node.deliver(this::ready);
          }
        });
    if (world.network().breaksStream()) {
      breakOff();
    }
  }

  private void ready() {
    if (!over && server != null) {
      server.ready();
    }
  }

  @Override
  public void request(int messages) {
    requested += messages;
    if (!inbox.isEmpty()) {
      world.scheduler().after(0, () -> node.deliver(this::take));
    }
  }

  @Override
  public void complete() {
    toClient.carry(() -> ended("OK"));
    world.scheduler().after(world.network().streamDelayNanos(), () -> node.deliver(this::end));
  }

  @Override
  public void refuse(String why) {
    throw new Violation(Oracle.INVARIANTS, "a node refuses what a watching client sends: " + why);
  }

  @Override
  public void processEnded() {
    over = true;
    nodeGone("the process of " + node.id() + " ended");
  }

  @Override
  public void disconnected(String why) {
    breakOff();
  }
}
