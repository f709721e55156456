package dev.palisade.sim.client;

import com.google.protobuf.ByteString;
import dev.palisade.client.internal.engine.EngineSettings;
import dev.palisade.client.internal.engine.WatchEngine;
import dev.palisade.proto.kv.WatchStart;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.ArrayList;
import java.util.List;

/**
 * A client that watches: a few watches at a time, of a key, a prefix or everything, from now, from
 * the past or from the future. Now and then its user ends one and continues it from the last
 * revision seen. Not thread-safe.
 */
public final class SimWatcher {
  private static final long CONNECT_MILLIS = 500;
  private static final long LEADER_SILENCE_MILLIS = 250;
  private static final List<String> KEYS = List.of("a", "b", "c", "p/a");
  private static final List<String> PREFIXES = List.of("", "", "", "p/", "a");

  private final World world;
  private final Rng rng;
  private final String name;
  private final WatchEngine engine;
  private final List<SimWatch> watches = new ArrayList<>();
  private boolean stopping;

  public SimWatcher(World world, int number, OutcomeCounts counts) {
    this.world = world;
    this.rng = Rng.of(world.seed(), "watcher " + number);
    this.name = "w" + number;
    List<String> endpoints = world.nodes().stream().map(SimNode::endpoint).toList();
    engine =
        new WatchEngine(
            new EngineSettings(endpoints, CONNECT_MILLIS, LEADER_SILENCE_MILLIS, 0),
            new SimTimers(world.scheduler()),
            rng::next,
            new SimStreams(world, rng, counts),
            endpoint -> new SimChangeStream(world, rng, nodeAt(world, endpoint)));
  }

  /** Begins a few watches, one after the other. */
  public void start() {
    for (int remaining = 1 + rng.below(3); remaining > 0; remaining--) {
      world.scheduler().after(rng.around(2_000_000_000), () -> begin(drawFrom()));
    }
  }

  /** Whether every watch has everything that was written. */
  public boolean hasEverything() {
    return watches.stream().allMatch(SimWatch::hasEverything);
  }

  /** Starts no new watches; the existing ones continue. */
  public void stop() {
    stopping = true;
  }

  private void begin(long fromRevision) {
    if (!stopping) {
      WatchStart.Builder start = drawRange().setFromRevision(fromRevision);
      start.setFragments(rng.chance(0.5));
      start.setPrevious(rng.chance(0.3));
      start.setWithoutDeletes(rng.chance(0.1));
      begin(start.build());
    }
  }

  private void begin(WatchStart start) {
    SimWatch watch = new SimWatch(world, rng, engine, name, start);
    watch.onLoss(compacted -> replace(watch, compacted + 1));
    watches.add(watch);
    engine.start(watch);
    world.scheduler().after(rng.around(10_000_000_000L), () -> continueLater(watch));
  }

  /** The user ends the watch, and later continues with the revision after the last one seen. */
  private void continueLater(SimWatch watch) {
    if (!stopping && watches.contains(watch) && watch.next() > 0) {
      engine.stop(watch);
      replace(watch, watch.next());
    }
  }

  private void replace(SimWatch watch, long fromRevision) {
    watches.remove(watch);
    begin(watch.start().toBuilder().setFromRevision(fromRevision).build());
  }

  private long drawFrom() {
    long newest = world.oracles().applied().revision();
    return switch (rng.below(4)) {
      case 0 -> 0;
      case 1 -> newest + rng.below(10);
      default -> Math.max(1, newest - rng.below(30));
    };
  }

  private WatchStart.Builder drawRange() {
    if (rng.chance(0.4)) {
      return WatchStart.newBuilder().setKey(ByteString.copyFromUtf8(rng.pick(KEYS)));
    }
    String prefix = rng.pick(PREFIXES);
    ByteString end =
        prefix.isEmpty()
            ? ByteString.copyFrom(new byte[1])
            : ByteString.copyFromUtf8(
                prefix.substring(0, prefix.length() - 1)
                    + (char) (prefix.charAt(prefix.length() - 1) + 1));
    return WatchStart.newBuilder().setKey(ByteString.copyFromUtf8(prefix)).setRangeEnd(end);
  }

  static SimNode nodeAt(World world, String endpoint) {
    return world.nodes().stream()
        .filter(node -> node.endpoint().equals(endpoint))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no node at " + endpoint));
  }
}
