package dev.palisade.kv.health;

import dev.palisade.kv.health.ClusterStatus.Unanswered;
import dev.palisade.proto.kv.Failure;
import dev.palisade.proto.kv.HealthCheck;
import dev.palisade.proto.kv.Member;
import dev.palisade.proto.kv.StatusResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Whether all is well with a cluster, and what to do if not.
 *
 * @param headline the most urgent finding
 * @param others the further findings, the most urgent first
 */
public record Verdict(Level level, Finding headline, List<Finding> others) {
  /** An overload delays messages, so these failures may only be symptoms of others. */
  private static final List<String> OF_THE_NETWORK = List.of("down", "network", "link");

  /** How urgent a verdict is. */
  public enum Level {
    GOOD,
    /** The cluster has a leader, but needs attention. */
    WARN,
    /** No leader is known. */
    BAD;

    /** As JSON has it. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** A member that is still {@link ClusterStatus#unasked} counts as one that does not answer. */
  public static Verdict of(ClusterStatus cluster) {
    StatusResponse informed = cluster.bestInformed().orElse(null);
    if (informed == null || informed.getLeader() == 0) {
      // Such nodes send no beats, so what they observe of each other means nothing.
      if (unformed(cluster) instanceof Finding waiting) {
        return new Verdict(Level.BAD, waiting, List.of());
      }
      return new Verdict(Level.BAD, withoutLeader(cluster), failures(cluster, _ -> true).toList());
    }
    Predicate<Failure> isSymptom = each -> each.getKind().equals("work") && lacksData(cluster);
    List<Finding> found =
        Stream.of(
                unanswered(cluster),
                failures(cluster, isSymptom.negate()),
                unready(cluster),
                failures(cluster, isSymptom),
                warnings(cluster))
            .flatMap(findings -> findings)
            .toList();
    return found.isEmpty()
        ? new Verdict(Level.GOOD, allIsWell(cluster, informed), List.of())
        : new Verdict(Level.WARN, found.getFirst(), found.stream().skip(1).toList());
  }

  /** Null unless every node that answers still waits for its first start. */
  private static @Nullable Finding unformed(ClusterStatus cluster) {
    List<String> reasons =
        cluster.nodes().stream()
            .flatMap(node -> node.getChecksList().stream())
            .filter(check -> check.getName().equals("founding") && !check.getPassed())
            .map(HealthCheck::getDetail)
            .toList();
    return reasons.size() < cluster.nodes().size()
        ? null
        : finding("The nodes have not formed a cluster yet", reasons.stream().distinct())
            .findFirst()
            .orElse(null);
  }

  private static Finding withoutLeader(ClusterStatus cluster) {
    if (cluster.nodes().isEmpty()) {
      return new Finding(
          "No node answers",
          "Check the endpoints and your login, and look at the logs of the nodes.");
    }
    List<Member> missing = cluster.silent().stream().filter(Member::getVoter).toList();
    return cluster.spareVoters() < 0 && !missing.isEmpty()
        ? new SilentMembers(cluster, missing).withoutMajority()
        : new Finding(
            "Electing a leader",
            "Writes wait until a majority agrees. If this lasts, follow the warnings of the nodes, or check the network between them.");
  }

  private static Stream<Finding> unanswered(ClusterStatus cluster) {
    if (!cluster.silent().isEmpty()) {
      return Stream.of(new SilentMembers(cluster, cluster.silent()).withLeader());
    }
    return cluster.unanswered().stream()
        .map(Unanswered::endpoint)
        .map(
            endpoint ->
                new Finding(
                    "Endpoint " + endpoint + " does not answer",
                    "All members answer at other addresses. Check this one, or stop using it."));
  }

  /** Such a node may acknowledge nothing. Then it or its leader seems to do no work. */
  private static boolean lacksData(ClusterStatus cluster) {
    return cluster.nodes().stream()
        .flatMap(node -> node.getChecksList().stream())
        .anyMatch(check -> check.getName().equals("intact") && !check.getPassed());
  }

  /** Leaves out that a node is down if the headline says so already. */
  private static Stream<Finding> failures(ClusterStatus cluster, Predicate<Failure> wanted) {
    return cluster.failures().stream()
        .filter(wanted)
        .filter(each -> !each.getKind().equals("down") || cluster.answers(each.getNode()))
        .sorted(Comparator.comparing(each -> OF_THE_NETWORK.contains(each.getKind())))
        .map(Verdict::observed);
  }

  /** The nodes say "n2 has a slow disk: what they saw; what to do". */
  private static Finding observed(Failure failure) {
    String[] parts = failure.getSentence().split(": ", 2);
    String evidence = parts.length > 1 ? Finding.spelled(parts[1]) + ". " : "";
    String more =
        failure.getKind().equals("down")
            ? "Node %s answers clients: check the network between the nodes."
                .formatted(failure.getNode())
            : "The nodes have observed this for %s."
                .formatted(Finding.duration(failure.getAgeMillis()));
    return new Finding(Finding.spelled(parts[0]), evidence + more);
  }

  private static Stream<Finding> unready(ClusterStatus cluster) {
    return cluster.nodes().stream()
        .flatMap(
            node ->
                finding(
                    "Node " + node.getNode() + " is not ready",
                    node.getChecksList().stream()
                        .filter(check -> !check.getPassed())
                        .map(check -> check.getName() + ": " + check.getDetail())));
  }

  private static Stream<Finding> warnings(ClusterStatus cluster) {
    Warnings warnings = new Warnings(cluster);
    List<Stream<Finding>> found = new ArrayList<>();
    found.add(finding("The backup needs attention", warnings.ofBackup().stream()));
    found.add(finding("A background job fails", warnings.ofJobs().stream()));
    found.add(finding("A member may have lost its data", warnings.ofMembers().stream()));
    found.add(finding("A limit is nearly reached", warnings.ofLimits().stream()));
    found.add(finding("The processors are too busy", warnings.ofProcessors().stream()));
    if (cluster.spareVoters() > 0) { // Otherwise the headline says that no more may fail.
      found.add(finding("The load is too high to lose a node", warnings.ofOneNodeLess().stream()));
    }
    return found.stream().flatMap(findings -> findings);
  }

  /** One finding for all these problems; none if there are none. */
  private static Stream<Finding> finding(String title, Stream<String> problems) {
    List<String> sentences = problems.map(each -> Finding.spelled(each) + ".").toList();
    return sentences.isEmpty()
        ? Stream.empty()
        : Stream.of(new Finding(title, String.join(" ", sentences)));
  }

  private static Finding allIsWell(ClusterStatus cluster, StatusResponse informed) {
    String since =
        informed.hasLeadingMillis() ? ", for " + Finding.duration(informed.getLeadingMillis()) : "";
    long spare = cluster.spareVoters();
    String answering =
        cluster.members().size() == 1
            ? "It is the only node."
            : "All %s nodes answer; %s of them may fail."
                .formatted(cluster.members().size(), spare > 0 ? Long.toString(spare) : "none");
    return new Finding(
        "All is well",
        "Node %s leads term %s%s. %s"
            .formatted(informed.getLeader(), informed.getTerm(), since, answering));
  }
}
