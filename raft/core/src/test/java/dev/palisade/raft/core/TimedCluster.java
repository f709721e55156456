package dev.palisade.raft.core;

import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.SeededRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Replicas without detectors, whose syncs and messages take simulated time. Whoever leads gets a
 * proposal every 100 ms. Replicas are numbered from 0, and times are milliseconds.
 */
final class TimedCluster {
  static final long HANGS = 100_000_000;
  private static final long MILLI = 1_000_000;

  private record Task(long atNanos, long order, Runnable work) {}

  final long[] syncMillis;
  long roundTripMillis = 1;
  int lostPercent;
  BiPredicate<Integer, Integer> isCut = (_, _) -> false;

  /** Why leaders stepped down, in order. */
  final List<String> reasons = new ArrayList<>();

  private final List<TestReplica> replicas = new ArrayList<>();
  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::atNanos).thenComparingLong(Task::order));
  private final SafetyChecker checker;
  private final SeededRandom random;
  private final boolean[] isSyncing;
  private long nowNanos;
  private long order;

  TimedCluster(long seed, CoreConfig.Timeouts timeouts, long... syncMillis) {
    this.syncMillis = syncMillis.clone();
    isSyncing = new boolean[syncMillis.length];
    random = new SeededRandom(seed);
    List<NodeId> ids = IntStream.rangeClosed(1, syncMillis.length).mapToObj(NodeId::new).toList();
    Membership members = Membership.ofVoters(ids).atFeatureLevel(FeatureLevel.ANY_NODE);
    for (NodeId id : ids) {
      CoreConfig config = new CoreConfig(id, timeouts, CoreConfig.Limits.DEFAULT, 8);
      replicas.add(new TestReplica(config, members, random.below(Long.MAX_VALUE)));
    }
    checker = new SafetyChecker(members, replicas);
    ids.forEach(id -> step(id.value() - 1, new Event.Started()));
    propose();
  }

  /** The first replica in this role; -1 if there is none. */
  int first(Effect.RoleName role) {
    for (int node = 0; node < replicas.size(); node++) {
      if (replicas.get(node).isUp() && replicas.get(node).status().role() == role) {
        return node;
      }
    }
    return -1;
  }

  Status status(int node) {
    return replicas.get(node).status();
  }

  int leader() {
    return first(Effect.RoleName.LEADER);
  }

  /** Runs until a leader has applied an entry that no log has yet; returns how long that took. */
  long write() {
    List<Long> last = replicas.stream().map(each -> each.status().lastIndex()).toList();
    return until(
        () -> {
          int node = leader();
          return node >= 0 && replicas.get(node).appliedIndex() > last.get(node);
        });
  }

  /** Whether a linearizable read at this replica gets its index. */
  boolean reads(int node) {
    long id = ++order;
    int before = checker.seen().getOrDefault("AnswerRead", 0);
    checker.readAsked(id);
    step(node, new Event.FollowerReadRequested(id, 0));
    until(() -> !checker.isReadOpen(id));
    return checker.seen().getOrDefault("AnswerRead", 0) > before;
  }

  void freeze(int node) {
    replicas.get(node).crash(0, 0);
  }

  void kill(int node) {
    freeze(node);
    run(roundTripMillis); // Its last messages arrive before its connections end.
    for (int other = 0; other < replicas.size(); other++) {
      step(other, new Event.PeerGone(new NodeId(node + 1)));
    }
  }

  void run(long millis) {
    long end = nowNanos + millis * MILLI;
    after(millis * MILLI, () -> {});
    until(() -> nowNanos >= end);
  }

  /** Runs until the condition holds, for at most ten minutes; returns how long that took. */
  long until(BooleanSupplier condition) {
    long began = nowNanos;
    while (!condition.getAsBoolean() && nowNanos - began < 600_000 * MILLI) {
      int due = -1;
      long at = tasks.element().atNanos();
      for (int node = 0; node < replicas.size(); node++) {
        if (replicas.get(node).isUp() && replicas.get(node).deadlineNanos() < at) {
          due = node;
          at = replicas.get(node).deadlineNanos();
        }
      }
      nowNanos = Math.max(nowNanos, at);
      if (due < 0) {
        tasks.remove().work().run();
      } else {
        step(due, new Event.TimePassed());
      }
    }
    return (nowNanos - began) / MILLI;
  }

  void step(int node, Event event) {
    if (replicas.get(node).isUp()) {
      carryOut(node, replicas.get(node).step(event, nowNanos));
    }
  }

  private void propose() {
    if (leader() >= 0) {
      step(leader(), new Event.Proposed(new int[] {8}));
    }
    after(100 * MILLI, this::propose);
  }

  private void carryOut(int node, List<Effect> effects) {
    TestReplica replica = replicas.get(node);
    checker.saw(replica, effects);
    for (Effect effect : effects) {
      if (effect instanceof Effect.Send(var to, var message)
          && !isCut.test(node, to.value() - 1)
          && random.below(100) >= lostPercent) {
        after(
            roundTripMillis * MILLI / 2,
            () -> step(to.value() - 1, new Event.Received(replica.id(), message)));
      }
      if (effect instanceof Effect.RoleChanged(_, _, _, var why) && why != null) {
        reasons.add(why);
      }
    }
    int writes = replica.unsyncedCount();
    if (writes > 0 && !isSyncing[node]) {
      isSyncing[node] = true;
      long nanos = syncMillis[node] * MILLI;
      after(nanos - random.below(nanos / 10), () -> synced(node, writes));
    }
  }

  private void synced(int node, int writes) {
    isSyncing[node] = false;
    if (replicas.get(node).isUp()) {
      carryOut(node, replicas.get(node).sync(writes, nowNanos));
    }
  }

  private void after(long nanos, Runnable work) {
    tasks.add(new Task(nowNanos + nanos, ++order, work));
  }
}
