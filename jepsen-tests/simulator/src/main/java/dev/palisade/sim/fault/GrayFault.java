package dev.palisade.sim.fault;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.LinkErrors.Cause;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A partial failure: the node runs, but it is slow, loses messages, is reachable in only one
 * direction, or has a wrong clock. Not thread-safe.
 */
public final class GrayFault {
  private static final long MILLI = 1_000_000;
  private static final long HOUR_MILLIS = 3_600_000;

  /** The kinds of partial failures. */
  public enum Kind {
    SLOW_DISK("each write takes 100 ms longer"),
    SLUGGISH_DISK("each write takes 20 ms longer, a hundred times the usual"),
    STALLING_DISK("the disk stalls for 0.2 to 5 s, again and again"),
    SLOW_PROCESSOR("each turn of the process begins 40 ms late"),
    PAUSES("pauses of 200 to 600 ms, as of a garbage collector, every second or two"),
    LOSSY_NETWORK("30 % of the messages from and to a node are lost"),
    SLIGHTLY_LOSSY_NETWORK("5 % of the messages from and to a node are lost"),
    LOSSY_LINK("30 % of the messages from one node to another are lost"),
    SLIGHTLY_LOSSY_LINK("1 % of the messages from one node to another are lost"),
    CUT_LINK("no message from one node to another arrives"),
    SLOW_LINK("messages from one node to another take 150 ms longer"),
    FLAPPING("a node is cut off for 0.3 to 2 s, again and again"),
    CLOCK_AHEAD("a clock is 700 ms ahead"),
    CLOCK_DRIFT("a clock runs 500 ppm too fast"),
    CLOCK_STEP("a clock jumps by an hour"),
    HEARTBEATS_ONLY("a node exchanges heartbeats with its peers and nothing else"),
    SLOW_ENTRIES("entries take 300 ms longer to reach a follower, but heartbeats do not"),
    CLIENTS_IGNORED("a node replicates, but answers no client"),
    TLS_FAILS("all TLS handshakes with a node fail"),
    DNS_FAILS("a node cannot resolve the names of its peers");

    private final String sentence;

    Kind(String sentence) {
      this.sentence = sentence;
    }

    /** What happens, in words. */
    public String sentence() {
      return sentence;
    }

    /** Whether a link fails, and not a node. */
    public boolean isOfLink() {
      return switch (this) {
        case LOSSY_LINK, SLIGHTLY_LOSSY_LINK, CUT_LINK, SLOW_LINK -> true;
        default -> false;
      };
    }
  }

  private final World world;
  private final Kind kind;
  private final SimNode node;
  private final NodeId to;
  private final Rng rng;
  private boolean isOver;

  /**
   * Prepares a failure.
   *
   * @param node the node that fails, or the sender of the link that fails
   * @param to the receiver of the link that fails; ignored if a node fails
   */
  public GrayFault(World world, Kind kind, SimNode node, NodeId to, Rng rng) {
    this.world = world;
    this.kind = kind;
    this.node = node;
    this.to = to;
    this.rng = rng;
  }

  public Kind kind() {
    return kind;
  }

  /** The node that fails, or the sender of the link that fails. */
  public NodeId node() {
    return node.id();
  }

  /** The receiver of the link that fails. */
  public NodeId to() {
    return to;
  }

  /** Starts the failure, which lasts until {@link #end}. */
  public void begin() {
    world.trace().note(node.id() + " fails: " + kind);
    switch (kind) {
      case SLOW_DISK -> node.hardware().slowDisk(100 * MILLI);
      case SLUGGISH_DISK -> node.hardware().slowDisk(20 * MILLI);
      case STALLING_DISK ->
          repeat(
              () -> {
                long stall = Math.min(5_000 * MILLI, 200 * MILLI + rng.around(800 * MILLI));
                node.hardware().stallDisk(stall);
                return stall + 200 * MILLI + rng.around(1_000 * MILLI);
              });
      case SLOW_PROCESSOR -> node.hardware().slowProcess(40 * MILLI);
      case PAUSES ->
          repeat(
              () -> {
                node.stalls().pause(rng.between(200 * MILLI, 600 * MILLI));
                return rng.between(1_000 * MILLI, 2_000 * MILLI);
              });
      case LOSSY_NETWORK -> impairAll(0.3);
      case SLIGHTLY_LOSSY_NETWORK -> impairAll(0.05);
      case LOSSY_LINK -> world.network().impair(node.id(), to, 0.3, 0);
      case SLIGHTLY_LOSSY_LINK -> world.network().impair(node.id(), to, 0.01, 0);
      case CUT_LINK -> world.network().impair(node.id(), to, 1, 0);
      case SLOW_LINK -> world.network().impair(node.id(), to, 0, 150 * MILLI);
      case FLAPPING ->
          repeat(
              () -> {
                impairAll(1);
                long cut = rng.between(300 * MILLI, 2_000 * MILLI);
                world.scheduler().after(cut, () -> impairAll(0));
                return cut + rng.between(500 * MILLI, 2_000 * MILLI);
              });
      case CLOCK_AHEAD, CLOCK_STEP -> {
        world.oracles().trueTime().clockFails(node.id(), world.scheduler().nowNanos());
        node.stepClock(stepMillis());
      }
      case CLOCK_DRIFT -> node.hardware().driftClock(500);
      case HEARTBEATS_ONLY -> node.stalls().hollow(true);
      case SLOW_ENTRIES -> node.stalls().delayEntries(300 * MILLI);
      case CLIENTS_IGNORED -> node.stalls().ignoreClients(true);
      case TLS_FAILS -> failConnections(Cause.TLS);
      case DNS_FAILS -> failConnections(Cause.DNS);
    }
  }

  /** Ends the failure. */
  public void end() {
    isOver = true;
    world.trace().note(node.id() + " recovers: " + kind);
    node.hardware().slowDisk(0);
    node.hardware().slowProcess(0);
    node.stalls().hollow(false);
    node.hardware().driftClock(0);
    impairAll(0);
    node.stalls().delayEntries(0);
    node.stalls().ignoreClients(false);
    if (kind == Kind.TLS_FAILS || kind == Kind.DNS_FAILS) {
      failConnections(null);
    }
    if (kind == Kind.CLOCK_AHEAD || kind == Kind.CLOCK_STEP) {
      world.oracles().trueTime().clockWorks(world.scheduler().nowNanos());
      node.stepClock(-stepMillis());
    }
  }

  private long stepMillis() {
    return kind == Kind.CLOCK_AHEAD ? 700 : HOUR_MILLIS;
  }

  /** Without DNS, a node opens no connection; without TLS, it accepts none either. */
  private void failConnections(@Nullable Cause cause) {
    for (SimNode other : world.nodes()) {
      if (other != node) {
        world.network().failConnections(node.id(), other.id(), cause);
      }
      if (other != node && kind == Kind.TLS_FAILS) {
        world.network().failConnections(other.id(), node.id(), cause);
      }
    }
  }

  private void impairAll(double loss) {
    for (SimNode other : List.copyOf(world.nodes())) {
      if (other != node) {
        double now = isOver ? 0 : loss;
        world.network().impair(node.id(), other.id(), now, 0);
        world.network().impair(other.id(), node.id(), now, 0);
      }
    }
  }

  /** Repeats an action until the failure ends. The action returns the time until the next one. */
  private void repeat(LongSupplier action) {
    if (!isOver) {
      world.scheduler().after(action.getAsLong(), () -> repeat(action));
    }
  }
}
