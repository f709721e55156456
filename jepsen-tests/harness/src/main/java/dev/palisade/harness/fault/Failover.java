package dev.palisade.harness.fault;

import dev.palisade.harness.client.NodeClient;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.Life;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.CheckResult.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/**
 * Forces one change of leader, and checks it. A random fault may end before anybody notices it, so
 * this one lasts until its effects were seen:
 *
 * <ol>
 *   <li>The leader grants a token. Then it is cut off, paused or killed, and clients keep calling
 *       it.
 *   <li>Another node acknowledges a write, grants a newer token, and must refuse the old one.
 *   <li>The fault ends. The old leader must show that write, and refuse the old token too.
 * </ol>
 *
 * <p>If the other nodes are no majority, the second step follows the end of the fault.
 */
final class Failover {
  private static final long POLL_MILLIS = 50;
  private static final int LEAST_CALLS = 20;

  /** The checks of split brain skip eight reports, and need two more that lie within the cut. */
  private static final int LEAST_REPORTS = 14;

  /**
   * A workload that has begun may also have finished, so it gets only this part of the patience.
   */
  private static final int PART_FOR_WORKLOADS = 4;

  /** The kernel sends SIGCONT to a group of processes that loses its shell while one is stopped. */
  private static final String RESUMED_EARLY =
      "another program resumed the leader, as happens when the shell of this run exits; run it again";

  private final LeaderFault kind;
  private final Cluster cluster;
  private final RunClients run;
  private final Nemesis nemesis;
  private final Duration patience;
  private final String fence;
  private final String key;
  private final Map<Integer, NodeClient> clients = new TreeMap<>();
  private final List<String> shown = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();
  private final Map<String, Object> figures = new LinkedHashMap<>();
  private long firstViolationNanos;
  private boolean wasResumedEarly;

  /** The leader with its fault, and the last token that it granted. */
  private record Deposed(int node, long token, String faultId, long sinceNanos) {}

  /** An awaited event did not happen. */
  private static final class NotProvoked extends Exception {
    private static final long serialVersionUID = 1L;

    NotProvoked(String why) {
      super(why);
    }
  }

  /**
   * Prepares a failover.
   *
   * @param patience how long it waits for each event
   */
  Failover(LeaderFault kind, Cluster cluster, RunClients run, Nemesis nemesis, Duration patience) {
    this.kind = kind;
    this.cluster = cluster;
    this.run = run;
    this.nemesis = nemesis;
    this.patience = patience;
    fence = "nemesis-" + kind.fault().name();
    key = "nemesis/" + kind.fault().name();
  }

  /** Call it once, on a cluster without faults. The fault has ended when it returns. */
  CheckResult force() {
    String name = "failover: the leader is " + kind.participle();
    cluster.nodes().forEach(node -> run.open(node).ifPresent(client -> clients.put(node, client)));
    if (clients.isEmpty()) {
      awaitWorkloads();
      return new ForcedReaction(kind, cluster, run, nemesis, patience).force(name);
    }
    try {
      awaitWorkloads();
      replace(await("no leader granted a token", this::depose));
    } catch (NotProvoked e) {
      if (violations.isEmpty() && !wasResumedEarly) {
        return CheckResult.of(name, Outcome.UNDECIDED, String.valueOf(e.getMessage()), figures);
      }
    } finally {
      clients.values().forEach(NodeClient::close);
    }
    if (violations.isEmpty() && wasResumedEarly) {
      return CheckResult.of(name, Outcome.UNDECIDED, RESUMED_EARLY, figures);
    }
    return violations.isEmpty()
        ? CheckResult.of(name, Outcome.VERIFIED, String.join("; ", shown), figures)
        : CheckResult.of(name, Outcome.VIOLATION, String.join("; ", violations), figures)
            .at(firstViolationNanos);
  }

  /** Empty if nobody leads, or the leader has just changed. */
  private Optional<Deposed> depose() throws Exception {
    int leader = cluster.leader().orElse(0);
    if (leader == 0) {
      return Optional.empty();
    }
    long token = client(leader).grant(fence);
    if (!cluster.observe(leader).leads()) {
      return Optional.empty();
    }
    return Optional.ofNullable(nemesis.begin(kind.fault(), () -> kind.inject(cluster, leader)))
        .map(id -> new Deposed(leader, token, id, nemesis.now()));
  }

  private void replace(Deposed old) throws NotProvoked {
    figures.put("leader", (long) old.node());
    List<Integer> others = Victims.others(cluster, List.of(old.node()));
    boolean canElect = others.size() >= cluster.majority();
    OldLeaderCalls calls = OldLeaderCalls.start(client(old.node()), key);
    try (calls) {
      try {
        long reports = run.reports(old.node());
        if (canElect) {
          awaitSuccessor(old, others, calls);
        }
        if (kind == LeaderFault.CUT) {
          awaitReports(old, reports);
        }
        if (kind == LeaderFault.CUT || !canElect) {
          awaitCalls(old, calls);
        }
      } finally {
        // Before the healing: only these calls began and ended during the fault.
        judge(old, calls.count());
        nemesis.heal(old.faultId());
      }
      if (!canElect) {
        shown.add("the cluster has no majority without it");
        awaitSuccessor(old, cluster.nodes(), calls);
      }
      if (violations.isEmpty()) {
        awaitReturn(old, calls);
      }
    } finally {
      if (calls.hasReadStale()) {
        violated(
            "the old leader n%d answered a read without a write that was acknowledged before"
                .formatted(old.node()));
      }
    }
  }

  private void awaitSuccessor(Deposed old, List<Integer> candidates, OldLeaderCalls calls)
      throws NotProvoked {
    int successor =
        await(
            "the leader n%d was %s, but no successor acknowledged a write"
                .formatted(old.node(), kind.participle()),
            () -> writeAtLeader(candidates));
    calls.successorHasWritten();
    figures.put("successor", (long) successor);
    shown.add("n%d acknowledged a write after %s".formatted(successor, since(old)));
    await(
        "n%d granted no token".formatted(successor),
        () -> Optional.of(client(successor).grant(fence)));
    sendStaleToken(successor, old.token());
    awaitWorkloads();
  }

  private Optional<Integer> writeAtLeader(List<Integer> candidates) throws Exception {
    Optional<Integer> leader =
        candidates.stream().filter(node -> cluster.observe(node).leads()).findFirst();
    if (leader.isPresent()) {
      client(leader.get()).put(key);
    }
    return leader;
  }

  private void awaitReports(Deposed old, long reportsBefore) throws NotProvoked {
    await(
        "the leader n%d was cut off, but did not report its role %d times"
            .formatted(old.node(), LEAST_REPORTS),
        () -> Optional.of(run.reports(old.node()) - reportsBefore).filter(n -> n >= LEAST_REPORTS));
  }

  private void awaitCalls(Deposed old, OldLeaderCalls calls) throws NotProvoked {
    await(
        "the leader n%d was %s, but did not get %d calls"
            .formatted(old.node(), kind.participle(), LEAST_CALLS),
        () -> Optional.of(calls.count().calls()).filter(n -> n >= LEAST_CALLS));
  }

  private void judge(Deposed old, OldLeaderCalls.Count count) {
    String fault =
        "the leader n%d was %s for %s".formatted(old.node(), kind.participle(), since(old));
    figures.put("calls", count.calls());
    figures.put("acknowledged", count.acknowledged());
    wasResumedEarly = kind == LeaderFault.PAUSE && cluster.life(old.node()) == Life.UP;
    if (count.acknowledged() > 0 && !wasResumedEarly) {
      violated(
          "%s, but acknowledged %,d of %,d calls"
              .formatted(fault, count.acknowledged(), count.calls()));
    }
    shown.addFirst(
        kind == LeaderFault.CUT
            ? "%s, and acknowledged none of %,d calls".formatted(fault, count.calls())
            : fault);
  }

  private void awaitReturn(Deposed old, OldLeaderCalls calls) throws NotProvoked {
    await(
        "the fault ended, but n%d answered no read".formatted(old.node()),
        () -> {
          calls.read();
          return Optional.of(true);
        });
    sendStaleToken(old.node(), old.token());
    shown.add("the old leader's token was refused");
  }

  private void sendStaleToken(int node, long token) throws NotProvoked {
    if (await(
        "n%d answered no write with a stale token".formatted(node),
        () -> Optional.of(client(node).putFenced(key + "-stale", fence, token)))) {
      violated(
          "n%d accepted the old leader's token %d after a newer one was granted"
              .formatted(node, token));
    }
  }

  /** Lets the history of the workloads have operations under both leaders. */
  private void awaitWorkloads() {
    long enough = run.successes() + LEAST_CALLS;
    boolean haveBegun = run.successes() >= LEAST_CALLS;
    long deadline = nemesis.now() + patience.toNanos() / (haveBegun ? PART_FOR_WORKLOADS : 1);
    while (run.successes() < enough && nemesis.now() < deadline && !nemesis.isStopping()) {
      nemesis.sleep(POLL_MILLIS);
    }
  }

  /** Repeats an attempt until it has a result. */
  private <T> T await(String otherwise, Callable<Optional<T>> attempt) throws NotProvoked {
    long deadline = nemesis.now() + patience.toNanos();
    String lastError = "";
    while (!nemesis.isStopping()) {
      try {
        Optional<T> result = attempt.call();
        if (result.isPresent()) {
          return result.get();
        }
      } catch (Exception e) {
        lastError = "; last error: " + e.getMessage();
      }
      if (nemesis.now() > deadline) {
        throw new NotProvoked(
            "%s within %d s: %s%s"
                .formatted(otherwise, patience.toSeconds(), ClusterSummary.of(cluster), lastError));
      }
      nemesis.sleep(POLL_MILLIS);
    }
    throw new NotProvoked("the run was interrupted");
  }

  private void violated(String finding) {
    if (violations.isEmpty()) {
      firstViolationNanos = nemesis.now();
    }
    violations.add(finding);
  }

  private NodeClient client(int node) {
    return Objects.requireNonNull(clients.get(node));
  }

  private String since(Deposed old) {
    return String.format(Locale.ROOT, "%.1f s", (nemesis.now() - old.sinceNanos()) / 1e9);
  }
}
