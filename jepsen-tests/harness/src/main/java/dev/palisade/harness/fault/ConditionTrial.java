package dev.palisade.harness.fault;

import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.fault.Condition.Effect;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Holds one condition while the clients work, and records which calls belong to it. */
record ConditionTrial(Cluster cluster, RunClients clients, Nemesis nemesis, FaultLog log) {
  private static final long POLL_MILLIS = 50;
  private static final long QUIET_MILLIS = 2_000;

  /** Keeps the condition until the calls of this time have ended, so that healing answers none. */
  void run(Condition condition, Duration time) {
    awaitCallsBefore(nemesis.now());
    nemesis.sleep(QUIET_MILLIS);
    if (nemesis.isStopping()) {
      return;
    }
    Condition.Begun begun = condition.impose(cluster);
    String id = nemesis.begin(condition, begun::injection);
    long from = nemesis.now();
    long until = id == null ? from : from + time.toNanos();
    nemesis.sleep(TimeUnit.NANOSECONDS.toMillis(until - from) + 1);
    awaitCallsBefore(until);
    if (!nemesis.isStopping()) {
      log.condition(condition, measure(begun), from, until, nemesis.now());
    }
    if (id != null) {
      nemesis.heal(id);
    }
  }

  private static Effect measure(Condition.Begun begun) {
    try {
      return begun.proof().measure();
    } catch (IOException e) {
      return new Effect(false, String.valueOf(e.getMessage()));
    }
  }

  /** Each call has a deadline. */
  private void awaitCallsBefore(long nanos) {
    while (!nemesis.isStopping() && clients.hasCallOpenSince(nanos)) {
      nemesis.sleep(POLL_MILLIS);
    }
  }
}
