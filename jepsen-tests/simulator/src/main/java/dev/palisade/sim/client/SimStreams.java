package dev.palisade.sim.client;

import dev.palisade.client.internal.engine.OperationStream;
import dev.palisade.client.internal.engine.Streams;
import dev.palisade.kv.access.Proof;
import dev.palisade.proto.kv.StatusResponse;
import dev.palisade.sim.world.ProcessEdge;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The connections of one client to all nodes. Not thread-safe. */
public final class SimStreams implements Streams {
  /** Of the clients of a world that pins them; the others still go to the leader. */
  private static final double PINNED_CHANCE = 0.85;

  private final World world;
  private final Rng rng;
  private final OutcomeCounts counts;
  private final Proof proof;
  private final Set<SimStream> open = new LinkedHashSet<>();

  /** Null if the client goes to the leader. */
  private final @Nullable HomeNode home;

  private final BatchOrderCheck.Repeats repeats = new BatchOrderCheck.Repeats();
  private boolean isJavaClient = true;
  private boolean closed;

  public SimStreams(World world, Rng rng, OutcomeCounts counts) {
    this(world, rng, counts, Proof.NOTHING);
  }

  /** The connections of a client that shows who it is. */
  public SimStreams(World world, Rng rng, OutcomeCounts counts, Proof proof) {
    this.proof = proof;
    this.world = world;
    this.rng = rng;
    this.counts = counts;
    home = world.pinsClients() && rng.chance(PINNED_CHANCE) ? new HomeNode(world, rng) : null;
  }

  /** The connections of a client that uses the protocol directly. */
  public static SimStreams ofOtherLanguage(World world, Rng rng) {
    SimStreams streams = new SimStreams(world, rng, new OutcomeCounts());
    streams.isJavaClient = false;
    return streams;
  }

  /** For a new stream; null for the Java client, which needs no order and is never pinned. */
  @Nullable BatchOrderCheck newOrderCheck() {
    return isJavaClient && !isPinned() ? null : new BatchOrderCheck(repeats);
  }

  boolean isPinned() {
    return home != null;
  }

  OutcomeCounts counts() {
    return counts;
  }

  Proof proof() {
    return proof;
  }

  /** The streams that have started and not ended. */
  Set<SimStream> open() {
    return open;
  }

  @Override
  public OperationStream create(String endpoint) {
    if (home != null) {
      home.connects(nodeAt(endpoint));
    }
    return new SimStream(world, rng, nodeAt(endpoint), this);
  }

  @Override
  public void askStatus(String endpoint, long timeoutMillis, StatusListener listener) {
    if (closed) {
      return;
    }
    Question question = new Question(listener);
    world.scheduler().after(timeoutMillis * 1_000_000, () -> question.fail("no answer in time"));
    SimNode node = nodeAt(endpoint);
    world
        .scheduler()
        .after(
            world.network().streamDelayNanos(),
            () -> {
              if (node.isRunning()) {
                streamsTo(node).forEach(SimStream::resetIfNodeWasGone);
                node.deliver(() -> answer(node, question));
              } else {
                question.fail("connection refused");
              }
            });
  }

  private void answer(SimNode node, Question question) {
    ProcessEdge edge = node.edge();
    if (edge != null) {
      StatusResponse status = home == null ? edge.status() : home.shown(edge.status());
      world.scheduler().after(world.network().streamDelayNanos(), () -> question.answer(status));
    }
  }

  @Override
  public void dropConnection(String endpoint) {
    SimNode node = nodeAt(endpoint);
    streamsTo(node).forEach(SimStream::breakOff);
  }

  private List<SimStream> streamsTo(SimNode node) {
    return open.stream().filter(stream -> stream.node() == node).toList();
  }

  /** The client was closed. */
  public void closeAll() {
    closed = true;
    List.copyOf(open).forEach(stream -> stream.cancel("the client was closed"));
  }

  private SimNode nodeAt(String endpoint) {
    return world.nodes().stream()
        .filter(node -> node.endpoint().equals(endpoint))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no node at " + endpoint));
  }

  /** Ends exactly once, by an answer or a failure. */
  private static final class Question {
    private final StatusListener listener;
    private boolean over;

    Question(StatusListener listener) {
      this.listener = listener;
    }

    void answer(StatusResponse status) {
      if (!over) {
        over = true;
        listener.answered(status);
      }
    }

    void fail(String reason) {
      if (!over) {
        over = true;
        listener.failed(reason);
      }
    }
  }
}
