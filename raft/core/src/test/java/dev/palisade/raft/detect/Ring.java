package dev.palisade.raft.detect;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.Detectors.Tick;
import dev.palisade.raft.detect.Sample.Work;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Detectors of a few nodes, whose beats take a millisecond. Tests break what they like. */
final class Ring {
  private static final long MILLI = 1_000_000;
  private static final long ORIGIN_MILLIS = 1_700_000_000_000L;

  /** One way to lose or delay a beat. */
  interface Weather {
    /** The delay in milliseconds; negative if the beat is lost. */
    long delayMillis(NodeId from, NodeId to, long number);
  }

  private record Flight(long atNanos, NodeId from, NodeId to, Beat beat) {}

  final List<NodeId> members = new ArrayList<>();
  private final TreeMap<NodeId, Detectors> detectors = new TreeMap<>();
  final TreeSet<NodeId> paused = new TreeSet<>();
  final TreeMap<NodeId, Long> writeMicros = new TreeMap<>();
  final TreeMap<NodeId, Long> aheadMillis = new TreeMap<>();

  /** How long the leader waits for each follower's acknowledgement. */
  final TreeMap<NodeId, Long> acknowledgeMicros = new TreeMap<>();

  /** Why the connections of one node to another fail, once a tick; null if they work. */
  BiFunction<NodeId, NodeId, LinkErrors.@Nullable Cause> failing = (_, _) -> null;

  LongSupplier queued = () -> 0;

  /** Whether a node ends one write after the other, each when the slowest disk has the last one. */
  boolean hasOneWriter;

  final List<NodeId> handedOverTo = new ArrayList<>();
  Weather weather = (_, _, _) -> 1;
  NodeId leader;

  private final TreeMap<NodeId, Work> work = new TreeMap<>();
  private final TreeMap<NodeId, TreeMap<NodeId, Sample.Peer>> peers = new TreeMap<>();
  private List<Flight> flights = new ArrayList<>();
  private long nowNanos = 1;

  Ring(int nodes) {
    for (int id = 1; id <= nodes; id++) {
      NodeId node = new NodeId(id);
      members.add(node);
      detectors.put(node, new Detectors(node, DetectorSettings.DEFAULT, id));
    }
    leader = members.getFirst();
  }

  Ring run(double seconds) {
    long end = nowNanos + (long) (seconds * 1e9);
    while (nowNanos < end) {
      nowNanos += Detectors.TICK_NANOS;
      members.stream().filter(node -> !paused.contains(node)).forEach(this::tick);
    }
    return this;
  }

  /** A beat arrives that its sender did not send. */
  void forge(NodeId from, NodeId to, Beat beat) {
    flights.add(new Flight(nowNanos, from, to, beat));
  }

  List<Verdict> verdicts(int node) {
    return of(new NodeId(node)).health().verdicts();
  }

  Detectors of(NodeId node) {
    return Objects.requireNonNull(detectors.get(node));
  }

  private void tick(NodeId node) {
    Detectors own = of(node);
    own.wakeUp(nowNanos);
    List<Flight> later = new ArrayList<>();
    for (Flight flight : flights) {
      if (flight.to.equals(node) && flight.atNanos <= nowNanos) {
        own.received(flight.from, flight.beat, moment(node, flight.atNanos));
      } else {
        later.add(flight);
      }
    }
    flights = later;
    Tick tick =
        own.tick(
            moment(node, nowNanos),
            sample(node),
            members,
            members.subList(0, Math.min(7, members.size())));
    for (Detectors.Outgoing each : tick.beats()) {
      long delay = weather.delayMillis(node, each.to(), each.beat().number());
      if (delay >= 0) {
        flights.add(new Flight(nowNanos + delay * MILLI, node, each.to(), each.beat()));
      }
    }
    if (tick.handOverTo() != null) {
      handedOverTo.add(tick.handOverTo());
      leader = tick.handOverTo();
    }
  }

  /** Ten writes a tick. */
  private Sample sample(NodeId node) {
    Work now = after(work.getOrDefault(node, Work.NONE), writeMicros.getOrDefault(node, 500L));
    now = hasOneWriter ? singleWrites(node) : now;
    work.put(node, now);
    TreeMap<NodeId, Sample.Peer> own = peers.computeIfAbsent(node, _ -> new TreeMap<>());
    members.forEach(
        peer -> own.put(peer, requests(node, peer, own.getOrDefault(peer, Sample.Peer.NONE))));
    boolean leads = node.equals(leader);
    return new Sample(leads, now, Work.NONE, Work.NONE, leads ? queued.getAsLong() : 0, own);
  }

  private Work singleWrites(NodeId node) {
    Work before = work.getOrDefault(node, Work.NONE);
    long own = 1_000 * writeMicros.getOrDefault(node, 500L);
    long age =
        (nowNanos + 100 * MILLI * node.value()) % (1_000 * Collections.max(writeMicros.values()));
    long ended = age < Detectors.TICK_NANOS ? 1 : 0;
    return new Work(
        before.count() + ended,
        before.entries() + ended,
        before.totalNanos() + ended * own,
        age < own ? age : 0);
  }

  private Sample.Peer requests(NodeId from, NodeId to, Sample.Peer before) {
    if (hasOneWriter && from.equals(leader)) {
      Work writes = work.getOrDefault(to, Work.NONE);
      return new Sample.Peer(writes, writes.pendingNanos(), before.errors());
    }
    LinkErrors.Cause cause = failing.apply(from, to);
    return new Sample.Peer(
        from.equals(leader)
            ? after(before.replication(), acknowledgeMicros.getOrDefault(to, 900L))
            : Work.NONE,
        0,
        cause == null ? before.errors() : new LinkErrors(before.errors().count() + 1, cause));
  }

  private static Work after(Work before, long micros) {
    return new Work(
        before.count() + 10, before.entries() + 10, before.totalNanos() + 10_000 * micros, 0);
  }

  /** How far the time on which this node finds a majority to agree is ahead of the true time. */
  OptionalLong agreedAheadMillis(NodeId node) {
    OptionalLong origin = of(node).agreedOriginMillis(moment(node, nowNanos));
    return origin.isEmpty() ? origin : OptionalLong.of(origin.getAsLong() - ORIGIN_MILLIS);
  }

  private Moment moment(NodeId node, long nanos) {
    return new Moment(nanos, ORIGIN_MILLIS + nanos / MILLI + aheadMillis.getOrDefault(node, 0L));
  }
}
