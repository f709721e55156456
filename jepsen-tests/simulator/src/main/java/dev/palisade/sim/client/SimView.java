package dev.palisade.sim.client;

import com.google.protobuf.ByteString;
import dev.palisade.client.internal.engine.EngineThread;
import dev.palisade.client.internal.engine.KeyTree;
import dev.palisade.client.internal.engine.ViewKeeper;
import dev.palisade.client.internal.engine.ViewState;
import dev.palisade.client.internal.engine.WatchEngine;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.KeyValue;
import dev.palisade.proto.kv.RangeRequest;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.WatchRevision;
import dev.palisade.sim.oracle.KeyHistory;
import dev.palisade.sim.oracle.KeyState;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One view with small pages, and a slow listener. Keeps {@link Oracle#VIEWS}. Not thread-safe. */
final class SimView implements ViewKeeper.Owner {
  private final World world;
  private final Rng rng;
  private final ViewWorkload workload;
  private final String client;
  private final String prefix;
  private final long maxBytes;

  /** What a listener builds from the differences alone. */
  private final TreeMap<String, KeyState.Pair> heard = new TreeMap<>();

  private KeyTree told = KeyTree.EMPTY;
  private ViewState state = ViewState.UNLOADED;

  SimView(World world, Rng rng, ViewWorkload workload, String client, String prefix) {
    this.world = world;
    this.rng = rng;
    this.workload = workload;
    this.client = client;
    this.prefix = prefix;
    maxBytes = rng.chance(0.3) ? rng.between(1_500, 3_500) : 1 << 20;
  }

  void open(EngineThread calls, WatchEngine watches) {
    new ViewKeeper(calls, watches, maxBytes, ViewWorkload.CALL_NANOS, this).start();
  }

  /** Whether it shows this state, or says that it is too large. */
  boolean hasCaughtUp(KeyState newest) {
    Error refusal = state.refusal();
    return bytesOf(newest.below(prefix)) > maxBytes
        ? refusal != null && refusal.getCode() == ErrorCode.TOO_LARGE
        : state.revision() == newest.revision() && state.isInTouch(world.scheduler().nowNanos());
  }

  @Override
  public RangeRequest pageAfter(@Nullable ByteString key) {
    return RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key == null ? prefix : key.toStringUtf8() + "\0"))
        .setRangeEnd(ByteString.copyFromUtf8(prefix + "~"))
        .setLimit(1L + rng.below(4))
        .build();
  }

  @Override
  public void published(ViewState next) {
    long before = state.revision();
    state = next;
    world.trace().note(7, next.revision(), this::toString);
    Error refusal = next.refusal();
    if (refusal != null) {
      boolean isTooLarge = refusal.getCode() == ErrorCode.TOO_LARGE;
      require(isTooLarge || !next.isLoaded(), "was refused: %s", refusal.getMessage());
      workload.count(isTooLarge ? "view too large" : "view not opened");
    } else if (!next.isInTouch(world.scheduler().nowNanos())) {
      workload.count("view out of touch");
    }
    if (!next.isLoaded()) {
      return;
    }
    List<KeyState.Pair> shown = new ArrayList<>();
    next.keys().forEach(pair -> shown.add(pairOf(pair)));
    require(
        workload.historiesOf(next.cluster()).stream().anyMatch(history -> had(history, shown)),
        "shows what the store did not have then: %s",
        shown);
    require(next.revision() >= before, "went back from revision %s", before);
    require(bytesOf(shown) <= maxBytes, "exceeds its limit of %s bytes", maxBytes);
    long due = workload.acknowledgedBefore(next.confirmedNanos());
    require(next.revision() >= due, "counts as confirmed, but lacks revision %s", due);
    if (rng.chance(0.3)) {
      listen(shown);
    }
  }

  @Override
  public void listed(Result page) {
    workload.count(state.isLoaded() ? "page of a reload" : "page");
  }

  @Override
  public void watched(long cluster, WatchRevision changes) {
    workload.count(changes.getEventsCount() == 0 ? "view progresses" : "view changes");
  }

  @Override
  public String toString() {
    return "%s's view of '%s' at revision %s".formatted(client, prefix, state.revision());
  }

  private boolean had(KeyHistory history, List<KeyState.Pair> shown) {
    return state.revision() <= history.newest().revision()
        && history.at(state.revision()).below(prefix).equals(shown);
  }

  private void listen(List<KeyState.Pair> shown) {
    for (KeyTree.Difference change : state.keys().since(told)) {
      String key = change.key().toStringUtf8();
      KeyValue now = change.now();
      KeyValue before = change.before();
      KeyState.Pair known = now == null ? heard.remove(key) : heard.put(key, pairOf(now));
      require(
          Objects.equals(known, before == null ? null : pairOf(before)),
          "tells a wrong previous version of %s",
          key);
    }
    told = state.keys();
    require(List.copyOf(heard.values()).equals(shown), "leaves its listener with %s", heard);
  }

  private void require(boolean holds, String otherwise, Object detail) {
    if (!holds) {
      throw new Violation(Oracle.VIEWS, this + " " + otherwise.replace("%s", detail.toString()));
    }
  }

  private static long bytesOf(List<KeyState.Pair> pairs) {
    return pairs.stream()
        .mapToLong(pair -> 256L + pair.key().length() + pair.value().length())
        .sum();
  }

  private static KeyState.Pair pairOf(KeyValue pair) {
    return new KeyState.Pair(
        pair.getKey().toStringUtf8(),
        pair.getValue().toStringUtf8(),
        pair.getCreateRevision(),
        pair.getModRevision(),
        pair.getLease());
  }
}
