package dev.palisade.sim.world;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.LinkErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Carries messages between nodes: late, twice, never, or in another order. Each direction between
 * two nodes is a separate link. It can be cut, or clogged; a clogged link holds all messages back
 * until it is unclogged. Not thread-safe.
 */
public final class Network {
  /**
   * How working links treat messages.
   *
   * @param leastDelayNanos every message takes at least this long
   * @param meanDelayNanos additional delay, exponentially distributed
   * @param loss share of messages lost, 0 to 1
   * @param duplication share of messages that arrive twice
   * @param straggling share of messages that take up to a second and so arrive out of order
   * @param breaking share of messages that break a client's stream
   */
  public record Weather(
      long leastDelayNanos,
      long meanDelayNanos,
      double loss,
      double duplication,
      double straggling,
      double breaking) {
    /** A quiet local network. */
    public static final Weather CALM = new Weather(100_000, 150_000, 0, 0, 0, 0);
  }

  /** How many messages a clogged link holds back. It loses further ones, like a full buffer. */
  private static final int MOST_HELD = 500;

  /** The time after which TCP sends a lost packet again; it doubles with each attempt. */
  private static final long RETRANSMIT_NANOS = 200_000_000;

  private static final class Link {
    int cuts;
    int clogs;
    double loss;
    long delayNanos;
    long distanceNanos;
    LinkErrors.@Nullable Cause failing;
    final List<Runnable> held = new ArrayList<>();
  }

  private record Direction(NodeId from, NodeId to) implements Comparable<Direction> {
    @Override
    public int compareTo(Direction other) {
      int order = from.compareTo(other.from);
      return order != 0 ? order : to.compareTo(other.to);
    }
  }

  private final Scheduler scheduler;
  private final Rng rng;

  /**
   * Decides whether a bad link loses a message. It is separate, so that all other draws stay the
   * same.
   */
  private final Rng losses;

  private final Rng asides;
  private final TreeMap<Direction, Link> links = new TreeMap<>();
  private Weather weather = Weather.CALM;
  private long fullUntilNanos;
  private long carried;
  private int zones = 1;
  private long zoneNanos;

  /**
   * @param seed of the world
   */
  public Network(Scheduler scheduler, long seed) {
    this.scheduler = scheduler;
    rng = Rng.of(seed, "network");
    losses = Rng.of(seed, "bad links");
    asides = Rng.of(seed, "asides");
  }

  public void weather(Weather now) {
    weather = now;
  }

  /** Deals the nodes into zones by id. A message to another zone takes this much longer. */
  public void zones(int count, long nanos) {
    zones = count;
    zoneNanos = nanos;
  }

  /** The number of messages between nodes so far. */
  public long carried() {
    return carried;
  }

  /** Cuts one direction. Several cuts need as many repairs. */
  public void cut(NodeId from, NodeId to) {
    link(from, to).cuts++;
  }

  /** Removes one cut. */
  public void mend(NodeId from, NodeId to) {
    Link link = link(from, to);
    link.cuts = Math.max(0, link.cuts - 1);
  }

  /** Clogs one direction: holds back all its messages. */
  public void clog(NodeId from, NodeId to) {
    link(from, to).clogs++;
  }

  /** Removes one clog; after the last, the held messages arrive soon. */
  public void unclog(NodeId from, NodeId to) {
    Link link = link(from, to);
    link.clogs = Math.max(0, link.clogs - 1);
    if (link.clogs == 0) {
      link.held.forEach(arrival -> scheduler.after(delay(), arrival));
      link.held.clear();
    }
  }

  /**
   * Makes one direction bad, until it is set again or everything is mended.
   *
   * @param loss share of messages that are lost, 0 to 1
   * @param delayNanos every message takes this much longer
   */
  public void impair(NodeId from, NodeId to, double loss, long delayNanos) {
    Link link = link(from, to);
    link.loss = loss;
    link.delayNanos = delayNanos;
  }

  /**
   * Makes all connections that one node opens to another fail, so that none of its messages arrive.
   *
   * @param cause what the node learns of it; null repairs the link
   */
  public void failConnections(NodeId from, NodeId to, LinkErrors.@Nullable Cause cause) {
    Link link = link(from, to);
    link.failing = cause;
    link.loss = cause == null ? 0 : 1;
  }

  /** Why this node's connections to the other fail; null if they do not. */
  LinkErrors.@Nullable Cause failing(NodeId from, NodeId to) {
    return link(from, to).failing;
  }

  /** Repairs all links; held messages arrive soon. */
  public void mendAll() {
    links.values().forEach(this::repair);
  }

  /** Repairs one direction, whatever is wrong with it. */
  public void repair(NodeId from, NodeId to) {
    repair(link(from, to));
  }

  private void repair(Link link) {
    link.cuts = 0;
    link.clogs = 0;
    link.loss = 0;
    link.delayNanos = 0;
    link.failing = null;
    link.held.forEach(arrival -> scheduler.after(delay(), arrival));
    link.held.clear();
  }

  /** Whether neither direction between two nodes is cut or clogged. */
  public boolean connects(NodeId one, NodeId other) {
    Link there = link(one, other);
    Link back = link(other, one);
    return there.cuts + there.clogs + back.cuts + back.clogs == 0;
  }

  /** Carries a message from one node to another. */
  void carry(NodeId from, NodeId to, Runnable arrival) {
    carry(from, to, 0, arrival);
  }

  /** The same for a message that takes this much longer than others. */
  void carry(NodeId from, NodeId to, long longerNanos, Runnable arrival) {
    carried++;
    Link link = link(from, to);
    if (link.cuts > 0 || weather.loss > 0 && rng.chance(weather.loss)) {
      return;
    }
    if (link.loss > 0 && losses.chance(link.loss)) {
      return;
    }
    if (link.clogs > 0) {
      if (link.held.size() < MOST_HELD) {
        link.held.add(arrival);
      }
      return;
    }
    scheduler.after(delay() + link.distanceNanos + link.delayNanos + longerNanos, arrival);
    if (weather.duplication > 0 && rng.chance(weather.duplication)) {
      scheduler.after(delay() + delay(), arrival);
    }
  }

  /**
   * Carries a message that is not part of the algorithm. All its draws are separate, so a run is
   * the same with and without such messages.
   */
  void carryAside(NodeId from, NodeId to, Runnable arrival) {
    carryAside(from, to, asides, arrival);
  }

  /** The same with the sender's own draws. */
  void carryAside(NodeId from, NodeId to, Rng draws, Runnable arrival) {
    Link link = link(from, to);
    boolean isLost =
        link.cuts > 0 || link.clogs > 0 || draws.chance(weather.loss) || draws.chance(link.loss);
    if (!isLost) {
      long delay = weather.leastDelayNanos + draws.around(weather.meanDelayNanos);
      scheduler.after(delay + link.distanceNanos + link.delayNanos, arrival);
    }
  }

  /**
   * How long the next message of a client's stream takes. A lost packet is sent again, and later
   * ones wait for it.
   */
  public long streamDelayNanos() {
    long delay = delay();
    for (long again = RETRANSMIT_NANOS; weather.loss > 0 && rng.chance(weather.loss); again *= 2) {
      delay += again;
    }
    return delay;
  }

  /** Whether a client's stream breaks now. */
  public boolean breaksStream() {
    return weather.breaking > 0 && rng.chance(weather.breaking);
  }

  void linkIsFullFor(long nanos) {
    fullUntilNanos = Math.max(fullUntilNanos, scheduler.nowNanos() + nanos);
  }

  /**
   * Whether a link held back forwarded calls within this time. That also happens without faults.
   */
  public boolean wasALinkFullWithin(long nanos) {
    return scheduler.nowNanos() - nanos < fullUntilNanos;
  }

  private long delay() {
    if (weather.straggling > 0 && rng.chance(weather.straggling)) {
      return rng.between(0, 1_000_000_000);
    }
    return weather.leastDelayNanos + rng.around(weather.meanDelayNanos);
  }

  private Link link(NodeId from, NodeId to) {
    Link link = links.computeIfAbsent(new Direction(from, to), _ -> new Link());
    link.distanceNanos = from.value() % zones == to.value() % zones ? 0 : zoneNanos;
    return link;
  }
}
