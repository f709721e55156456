package dev.palisade.sim.memory;

import dev.palisade.sim.memory.Requests.Attempt;
import dev.palisade.sim.memory.Requests.Kind;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Callers that give up at their deadline and call again, one by one or in bursts. The seed draws
 * what they ask, where, and how long they wait. Not thread-safe.
 */
public final class Crowd {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  // What a run can afford, in each second.
  private static final long BYTES = 2 << 20;
  private static final long MOST_CALLS = 100;
  private static final long MOST_LISTS = 20;

  private final World world;
  private final Rng rng;
  private final Requests requests;
  private final List<Kind> kinds = new ArrayList<>();
  private final long timeoutNanos;
  private final long readsAfterNanos;
  private final boolean staysOnOneNode;
  private final TreeMap<String, Long> served = new TreeMap<>();
  private final EnumSet<Kind> unserved = EnumSet.noneOf(Kind.class);
  private boolean isFilled;
  private int open;

  public Crowd(World world) {
    this.world = world;
    rng = Rng.of(world.seed(), "crowd");
    for (int i = rng.below(2); i >= 0; i--) {
      boolean isList = rng.chance(0.35);
      kinds.add(rng.pick(Stream.of(Kind.values()).filter(k -> k.isList() == isList).toList()));
    }
    requests = new Requests(world, rng, lists());
    timeoutNanos = rng.pick(List.of(100, 300, 1_000, 10_000)) * MILLI;
    staysOnOneNode = rng.chance(0.7);
    readsAfterNanos = rng.chance(0.5) ? 0 : timeoutNanos / 2;
    world.trace().remark(this::toString);
  }

  boolean onlyLists() {
    return kinds.stream().allMatch(Kind::isList);
  }

  boolean lists() {
    return kinds.stream().anyMatch(Kind::isList);
  }

  /** Creates what the crowd lists. */
  public void fill(SimNode leader) {
    requests.fill(leader, () -> isFilled = true);
  }

  public boolean isFilled() {
    return isFilled;
  }

  /** Calls from now on, and until this time. */
  public void begin(long untilNanos, MemoryOracle oracle) {
    List<SimNode> nodes = staysOnOneNode ? List.of(rng.pick(world.nodes())) : world.nodes();
    for (Kind kind : kinds) {
      long perSecond =
          kind.isList() ? MOST_LISTS : Math.min(MOST_CALLS, BYTES / requests.valueBytes());
      int burst = rng.pick(kind.isList() ? List.of(50, 200) : List.of(1, 1, 10));
      long pauseNanos = SECOND * burst * kinds.size() / perSecond;
      long first = world.scheduler().nowNanos() + rng.between(0, 3 * SECOND);
      for (long at = first; at < untilNanos; at += rng.around(pauseNanos)) {
        world.scheduler().at(at, () -> call(kind, rng.pick(nodes), burst));
        if (kind.isList()) {
          oracle.lookCloselyAt(at);
        }
      }
    }
  }

  /** A port would refuse further calls. */
  private void call(Kind kind, SimNode node, int count) {
    for (int i = 0; i < count && open < SmallNode.CALLS; i++) {
      open++;
      requests.send(
          kind, new Attempt(node, timeoutNanos, readsAfterNanos, isOk -> ended(kind, isOk)));
    }
  }

  private void ended(Kind kind, boolean isOk) {
    open--;
    String name = kind.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    served.merge(isOk ? name : "late or refused", 1L, Long::sum);
  }

  /** Makes one call of each kind, and repeats it until it succeeds. */
  public void callOnceMore() {
    for (Kind kind : Kind.values()) {
      unserved.add(kind);
      repeat(kind);
    }
  }

  private void repeat(Kind kind) {
    open++;
    requests.send(
        kind,
        new Attempt(
            rng.pick(world.nodes()),
            5 * SECOND,
            0,
            isOk -> {
              ended(kind, isOk);
              if (isOk) {
                unserved.remove(kind);
              } else {
                world.scheduler().after(100 * MILLI, () -> repeat(kind));
              }
            }));
  }

  /** Empty once all calls have ended, and each kind has succeeded. */
  public String describeUnserved() {
    return open == 0 && unserved.isEmpty()
        ? ""
        : open + " calls are open, unserved are " + unserved;
  }

  /** How many calls have ended, by kind. */
  public Map<String, Long> served() {
    return served;
  }

  @Override
  public String toString() {
    return "a crowd calls %s with a timeout of %d ms, and reads after %d ms; %s"
        .formatted(kinds, timeoutNanos / MILLI, readsAfterNanos / MILLI, requests);
  }
}
