package dev.palisade.sim.client;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.ClientStream;
import dev.palisade.kv.edge.ResultStream;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.ResultBatch;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.ProcessEdge;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The node's end of a {@link SimStream}: batches wait here until the server's edge requests them,
 * and while the process is paused. Not thread-safe.
 */
final class NodeEnd implements ResultStream, ProcessEdge.Client {
  /** If more batches than this wait here, the client should not send any. */
  private static final int WINDOW = 8;

  private final World world;
  private final SimNode node;
  private final SimStream client;
  private final Proof proof;
  private final AnyNodeCheck check;
  private final @Nullable BatchOrderCheck order;
  private final ArrayDeque<OperationBatch> inbox = new ArrayDeque<>();
  private @Nullable ProcessEdge edge;
  private @Nullable ClientStream server;
  private int requested;
  private boolean taking;
  private boolean clientDone;
  private boolean waitsForRoom;
  private boolean over;

  NodeEnd(
      World world, SimNode node, SimStream client, Proof proof, @Nullable BatchOrderCheck order) {
    this.world = world;
    this.node = node;
    this.client = client;
    this.proof = proof;
    this.order = order;
    check = new AnyNodeCheck(node);
  }

  SimNode node() {
    return node;
  }

  boolean hasRoom() {
    return inbox.size() < WINDOW;
  }

  void connect() {
    if (node.isRunning()) {
      node.deliver(this::accept);
    } else {
      client.nodeGone("connection refused");
    }
  }

  private void accept() {
    ProcessEdge reached = node.edge();
    if (reached != null && !over) {
      edge = reached;
      server = reached.open(this, proof, this);
      client.nodeTakesMore();
      take();
    }
  }

  /** A batch arrived; the process handles it in a turn. */
  void received(OperationBatch batch) {
    inbox.addLast(batch);
    node.deliver(batch.getOperationsCount(), this::take);
  }

  void clientDone() {
    clientDone = true;
    node.deliver(this::take);
  }

  private void take() {
    ClientStream stream = server;
    if (stream == null || taking) {
      return;
    }
    taking = true;
    while (!over && requested > 0 && !inbox.isEmpty()) {
      requested--;
      check.takes(inbox.getFirst());
      if (order != null) {
        order.takes(inbox.getFirst());
      }
      stream.take(inbox.removeFirst());
      client.nodeTook();
    }
    taking = false;
    if (!over && clientDone && inbox.isEmpty()) {
      clientDone = false;
      stream.clientDone();
    }
  }

  /** The stream broke, or the client cancelled it. */
  void end() {
    node.deliver(
        () -> {
          if (!over && server != null) {
            close();
            server.end();
          }
        });
  }

  private void close() {
    over = true;
    inbox.clear();
    if (edge != null) {
      edge.closed(this);
    }
  }

  // Called by the server's edge.

  @Override
  public boolean needsOrder() {
    return order != null;
  }

  @Override
  public boolean isReady() {
    waitsForRoom = !client.toClient().hasRoom();
    return !over && !waitsForRoom;
  }

  @Override
  public void send(ResultBatch results) {
    for (Result result : results.getResultsList()) {
      check.sends(result);
      if (order != null) {
        order.sends(result);
      }
      if (result.getGet().getStale() || result.getRange().getStale()) {
        node.requireWhole();
      }
    }
    client
        .toClient()
        .carry(
            () -> {
              client.received(results);
              if (waitsForRoom) {
                waitsForRoom = false;
                node.deliver(this::ready);
              }
            });
    if (world.network().breaksStream()) {
      client.breakOff();
    }
  }

  private void ready() {
    if (!over && server != null) {
      server.ready();
    }
  }

  @Override
  public void request(int batches) {
    requested += batches;
    if (!taking && !inbox.isEmpty()) {
      world.scheduler().after(0, () -> node.deliver(this::take));
    }
  }

  @Override
  public void complete() {
    client.toClient().carry(() -> client.ended("OK"));
    // The transport closes the stream only after it has sent everything.
    world.scheduler().after(world.network().streamDelayNanos(), this::end);
  }

  @Override
  public void refuse(String why) {
    throw new Violation(Oracle.INVARIANTS, "a node refuses a message of the client: " + why);
  }

  @Override
  public void processEnded() {
    over = true;
    client.nodeGone("the process of " + node.id() + " ended");
  }

  @Override
  public void disconnected(String why) {
    client.breakOff();
  }
}
