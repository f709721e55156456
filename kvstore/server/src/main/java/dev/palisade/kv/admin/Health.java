package dev.palisade.kv.admin;

import dev.palisade.kv.edge.observe.EdgeFigures;
import dev.palisade.raft.LogFlag;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Status;
import dev.palisade.raft.detect.Verdict;
import dev.palisade.raft.jobs.JobFigures;
import dev.palisade.raft.jobs.LoopFigures;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Decides from its figures whether a node is alive and ready.
 *
 * <p>Alive means that its threads run: a restart could help if not. It depends neither on the disk
 * nor on other nodes, since a restart helps neither. Ready means that clients are served here as
 * well as on any other node.
 */
public final class Health {
  /** The name of the check that fails while the node repairs damage. */
  public static final String INTACT = "intact";

  /** A node that is further behind is not ready. */
  static final long MOST_BEHIND = 10_000;

  /** A thread that never waits for the disk is stuck if one turn takes longer. */
  static final long LONGEST_TURN_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Clients of a node whose disk is slower wait for too long, if other nodes are faster. */
  static final long LONGEST_WRITE_MICROS = 1_000_000;

  /** Such a disk hangs, whatever those of the others do. */
  private static final long HUNG_WRITE_MICROS = 30_000_000;

  /** The threads that wait for the disk. */
  private static final Set<String> WAIT_FOR_DISK = Set.of("log-writer", "applier", "snapshots");

  private Health() {}

  /** Whether all threads run, check by check. */
  public static List<HealthCheck> alive(NodeReadings node) {
    List<HealthCheck> checks = new ArrayList<>();
    node.node().loops().forEach(loop -> checks.add(check(loop)));
    node.clientLoops().forEach(loop -> checks.add(check(loop)));
    return checks;
  }

  private static HealthCheck check(LoopFigures loop) {
    String name = "thread-" + loop.name();
    if (!loop.isAlive()) {
      return new HealthCheck(name, false, "has ended; check the log of the node, then restart it");
    }
    boolean isStuck = loop.turnNanos() > LONGEST_TURN_NANOS && !WAIT_FOR_DISK.contains(loop.name());
    String turn =
        loop.turnNanos() == 0
            ? "runs"
            : "runs; its current turn has taken %,d ms".formatted(loop.turnNanos() / 1_000_000);
    return isStuck
        ? new HealthCheck(name, false, turn + "; restart the node if this lasts")
        : new HealthCheck(name, true, turn);
  }

  /** Whether the node can serve clients, check by check. */
  public static List<HealthCheck> ready(NodeReadings node) {
    List<HealthCheck> checks =
        new ArrayList<>(
            List.of(
                leader(node.status()),
                caughtUp(node),
                intact(node),
                diskKeepsUp(node),
                hasRoom(node)));
    node.node().awaitedPeers().stream().map(Health::awaited).forEach(checks::add);
    node.certificate().ifPresent(checks::add);
    checks.addAll(node.members());
    node.jobs().stream()
        .filter(job -> !job.recentFailure().isEmpty())
        .map(Health::warning)
        .forEach(checks::add);
    return checks;
  }

  private static HealthCheck awaited(NodeId peer) {
    return new HealthCheck(
        "link-" + peer,
        false,
        "this node has just started, and is not linked both ways with %s yet; a name may still lead to an old address, so stop no other node now"
            .formatted(peer));
  }

  /** It passes: the job may fail on all nodes alike, and they still serve their clients. */
  private static HealthCheck warning(JobFigures job) {
    return new HealthCheck(
        "job-" + job.name(),
        true,
        "failed within the last minute with %s; the node serves on, and its log has the details under P4008"
            .formatted(job.recentFailure()));
  }

  private static HealthCheck diskKeepsUp(NodeReadings node) {
    var health = node.node().health();
    long micros = health.own().disk().micros();
    boolean standsOut =
        health.verdicts().stream()
            .anyMatch(
                each -> each.kind() == Verdict.Kind.DISK && each.node().equals(health.self()));
    long allowedMicros = standsOut ? LONGEST_WRITE_MICROS : HUNG_WRITE_MICROS;
    return new HealthCheck(
        "disk",
        micros <= allowedMicros,
        "a write to the log takes %.1f ms, and %,d ms are allowed"
            .formatted(micros / 1e3, allowedMicros / 1_000));
  }

  private static HealthCheck hasRoom(NodeReadings node) {
    EdgeFigures.Share operations = node.edge().operations();
    EdgeFigures.Share bytes = node.edge().operationBytes();
    return new HealthCheck(
        "load",
        operations.used() < operations.limit() && bytes.used() < bytes.limit(),
        "%,d operations with %,d bytes are in flight; the limits are %,d and %,d"
            .formatted(operations.used(), bytes.used(), operations.limit(), bytes.limit()));
  }

  private static HealthCheck leader(Status status) {
    return status.leader() == null
        ? new HealthCheck(
            "leader",
            false,
            "no leader is known in term %d; a majority of the voters must run and reach each other"
                .formatted(status.term()))
        : new HealthCheck(
            "leader", true, "%s leads term %d".formatted(status.leader(), status.term()));
  }

  private static HealthCheck caughtUp(NodeReadings node) {
    long committed = node.node().clusterCommitIndex();
    long behind = Math.max(0, committed - node.appliedIndex());
    return new HealthCheck(
        "caught-up",
        behind <= MOST_BEHIND,
        "applied entry %,d of %,d: %,d behind, and the limit is %,d"
            .formatted(node.appliedIndex(), committed, behind, MOST_BEHIND));
  }

  private static HealthCheck intact(NodeReadings node) {
    if (node.status().flags().contains(LogFlag.DIVERGED)) {
      return new HealthCheck(
          INTACT,
          false,
          "this node has committed writes that the leader lacks, and keeps them; stop all nodes, and choose one history with palisade recover (P2081)");
    }
    if (node.status().flags().contains(LogFlag.OUTDATED)) {
      return new HealthCheck(
          INTACT,
          false,
          "the data folder is an older copy; this node catches up once the other voters confirm a leader, so start those that are down");
    }
    return node.isRepairing()
        ? new HealthCheck(
            INTACT, false, "the disk lost data, which this node is fetching from the others")
        : new HealthCheck(INTACT, true, "no data is missing");
  }
}
