package dev.palisade.harness.fault;

import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.NodeView;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.CheckResult.Outcome;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Takes the place of a {@link Failover} in a system without clients for it. Cuts off, pauses or
 * kills the leader until a node or a client notices. If nobody does, the fault has tested nothing:
 * nodes may bypass the proxies, or the process may only be a script that started the real server.
 */
final class ForcedReaction {
  private static final long POLL_MILLIS = 50;

  /** Some calls fail in any run, so only this many in a row count as a reaction. */
  private static final int MIN_FAILURES_IN_A_ROW = 50;

  private final LeaderFault kind;
  private final Cluster cluster;
  private final RunClients run;
  private final Nemesis nemesis;
  private final Duration patience;
  private final Map<Integer, NodeView> viewsBefore = new TreeMap<>();
  private long unknownBefore;
  private long successes;
  private long failuresAtLastSuccess;

  ForcedReaction(
      LeaderFault kind, Cluster cluster, RunClients run, Nemesis nemesis, Duration patience) {
    this.kind = kind;
    this.cluster = cluster;
    this.run = run;
    this.nemesis = nemesis;
    this.patience = patience;
  }

  /** Call it once, on a cluster without faults. The fault has ended when it returns. */
  CheckResult force(String name) {
    int victim = cluster.leader().orElse(cluster.nodes().getFirst());
    cluster.nodes().forEach(node -> viewsBefore.put(node, cluster.observe(node)));
    unknownBefore = run.unknownOutcomes();
    successes = run.successes();
    failuresAtLastSuccess = run.failures();
    String id = nemesis.begin(kind.fault(), () -> kind.inject(cluster, victim));
    if (id == null) {
      String why = "n%d could not be %s".formatted(victim, kind.participle());
      return CheckResult.of(name, Outcome.UNDECIDED, why, Map.of());
    }
    String fault = "n%d was %s".formatted(victim, kind.participle());
    try {
      return awaitReaction()
          .map(seen -> CheckResult.of(name, Outcome.VERIFIED, fault + ", and " + seen, Map.of()))
          .orElseGet(() -> CheckResult.of(name, Outcome.UNDECIDED, unnoticed(fault), Map.of()));
    } finally {
      nemesis.heal(id);
    }
  }

  private Optional<String> awaitReaction() {
    long deadline = nemesis.now() + patience.toNanos();
    Optional<String> reaction;
    do {
      nemesis.sleep(POLL_MILLIS);
      reaction = ofNodes().or(this::ofClients);
    } while (reaction.isEmpty() && nemesis.now() < deadline && !nemesis.isStopping());
    return reaction;
  }

  private Optional<String> ofNodes() {
    return viewsBefore.entrySet().stream()
        .filter(before -> hasChanged(before.getValue(), cluster.observe(before.getKey())))
        .map(before -> "n%d changed its role, leader or term".formatted(before.getKey()))
        .findFirst();
  }

  private static boolean hasChanged(NodeView before, NodeView now) {
    return before.reachable()
        && now.reachable()
        && !(before.role().equals(now.role())
            && before.leader() == now.leader()
            && before.term() == now.term());
  }

  private Optional<String> ofClients() {
    if (run.unknownOutcomes() > unknownBefore) {
      return Optional.of("a call had an unknown outcome");
    }
    long failures = run.failures();
    long successesNow = run.successes();
    if (successesNow > successes) {
      successes = successesNow;
      failuresAtLastSuccess = failures;
    }
    return failures - failuresAtLastSuccess >= MIN_FAILURES_IN_A_ROW
        ? Optional.of(MIN_FAILURES_IN_A_ROW + " calls failed in a row")
        : Optional.empty();
  }

  private String unnoticed(String fault) {
    if (nemesis.isStopping()) {
      return "the run was interrupted";
    }
    return "%s for %d s, but no node and no client noticed; make sure that %s"
        .formatted(
            fault,
            patience.toSeconds(),
            kind == LeaderFault.CUT
                ? "the nodes reach each other only at the addresses of peerDial()"
                : "the node's command is the server itself, and that the clients call it");
  }
}
