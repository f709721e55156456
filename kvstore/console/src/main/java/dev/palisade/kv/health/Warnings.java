package dev.palisade.kv.health;

import dev.palisade.proto.kv.HealthCheck;
import dev.palisade.proto.kv.Saturation;
import dev.palisade.proto.kv.StatusResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** What needs attention although every node may be ready. Each warning is part of the verdict. */
public record Warnings(ClusterStatus cluster) {
  /** With this wait, the default election timeout has reached its ceiling. */
  private static final long STARVED_MICROS = 8_000;

  private static final String JOB = "job-";

  /** Names the nodes that lack processors. No detector does so if all lack them alike. */
  public Optional<String> ofProcessors() {
    List<String> starved =
        cluster.nodes().stream()
            .filter(node -> node.getObserved().getProcessorWaitMicros() >= STARVED_MICROS)
            .map(node -> "n" + node.getNode())
            .toList();
    return starved.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the processors of %s are too busy, so calls and failovers take longer; add processors, or move other programs away"
                .formatted(String.join(", ", starved)));
  }

  /** The warning that the load is too high for one node less; empty if it is not. */
  public Optional<String> ofOneNodeLess() {
    List<Integer> voters = cluster.voters();
    return OneNodeLess.warning(
        voters.size(),
        cluster.nodes().stream()
            .filter(node -> voters.contains(node.getNode()))
            .map(Warnings::load)
            .toList());
  }

  /** The background jobs that have failed lately. A node lists each among its checks. */
  List<String> ofJobs() {
    List<String> problems = new ArrayList<>();
    for (StatusResponse node : cluster.nodes()) {
      for (HealthCheck check : node.getChecksList()) {
        if (check.getName().startsWith(JOB)) {
          problems.add(
              "the job %s of n%s %s"
                  .formatted(
                      check.getName().substring(JOB.length()), node.getNode(), check.getDetail()));
        }
      }
    }
    return problems;
  }

  /** What nodes say about lost members, although they are ready. */
  List<String> ofMembers() {
    return cluster.nodes().stream()
        .flatMap(node -> node.getChecksList().stream())
        .filter(
            check ->
                check.getPassed() && List.of("members", "former-cluster").contains(check.getName()))
        .map(HealthCheck::getDetail)
        .distinct()
        .toList();
  }

  /** The warnings of limits that are nearly reached. */
  public List<String> ofLimits() {
    return LimitWarnings.of(cluster.nodes());
  }

  /** The problems of the continuous backup; none if no node has a target. */
  public List<String> ofBackup() {
    Optional<StatusResponse> source = backupSource();
    if (source.isEmpty()) {
      return List.of();
    }
    List<String> problems = new ArrayList<>();
    for (StatusResponse node : cluster.nodes()) {
      String name = "n" + node.getNode();
      String problem = node.hasBackup() ? node.getBackup().getProblem() : "it has no backup-to";
      if (!problem.isEmpty()) {
        problems.add(name + " cannot continue the backup: " + problem);
      }
      node.getBackup().getWarningsList().forEach(each -> problems.add(name + ": " + each));
    }
    source
        .map(node -> node.getBackup().getRehearsal().getProblem())
        .filter(problem -> !problem.isEmpty())
        .ifPresent(problems::add);
    return problems;
  }

  /** The node whose view counts. Only the leader checks the objects, so others may claim more. */
  public Optional<StatusResponse> backupSource() {
    return cluster.nodes().stream()
        .filter(StatusResponse::hasBackup)
        .max(
            Comparator.comparing(ClusterStatus::leads)
                .thenComparingLong(
                    node ->
                        ClusterStatus.leads(node)
                            ? node.getTerm()
                            : node.getBackup().getRestorableHlc()));
  }

  private static OneNodeLess.Load load(StatusResponse node) {
    return new OneNodeLess.Load(
        node.getNode(),
        used(node, "cpu"),
        Math.max(used(node, "log"), used(node, "apply")),
        node.getHeadroom().getServing());
  }

  /** From 0 to 1; 0 if the node does not say. */
  static double used(StatusResponse node, String resource) {
    return node.getHeadroom().getSaturationsList().stream()
        .filter(each -> each.getResource().equals(resource))
        .mapToDouble(Saturation::getUsed)
        .findFirst()
        .orElse(0);
  }
}
