package dev.palisade.kv.health;

import dev.palisade.proto.kv.Failure;
import dev.palisade.proto.kv.Member;
import dev.palisade.proto.kv.StatusResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What the nodes of a cluster answered when they were asked for their status.
 *
 * @param nodes one status for each node, by id, in whatever order and however often it was asked
 * @param unanswered the endpoints that gave none
 */
public record ClusterStatus(List<StatusResponse> nodes, List<Unanswered> unanswered) {
  /**
   * An endpoint that gave no status.
   *
   * @param isLate whether the call timed out, rather than failed
   */
  public record Unanswered(String endpoint, boolean isLate) {}

  public ClusterStatus {
    Map<Integer, StatusResponse> byId = new TreeMap<>();
    nodes.forEach(node -> byId.put(node.getNode(), node));
    nodes = List.copyOf(byId.values());
    unanswered = unanswered.stream().sorted(Comparator.comparing(Unanswered::endpoint)).toList();
  }

  /** The members, as the best informed node knows them. */
  public List<Member> members() {
    return bestInformed().map(StatusResponse::getMembersList).orElse(List.of());
  }

  /** The endpoints of the members that must still be asked before there can be a verdict. */
  public List<String> unasked() {
    return silent().stream()
        .map(Member::getClientEndpoint)
        .filter(endpoint -> !endpoint.isEmpty())
        .filter(endpoint -> unanswered.stream().noneMatch(each -> each.endpoint().equals(endpoint)))
        .toList();
  }

  /**
   * The nodes whose observations count. Nodes share their reports, so one speaks for each group:
   * the leader, or the node that hears most others.
   */
  public List<StatusResponse> observers() {
    List<StatusResponse> bestFirst = new ArrayList<>(nodes);
    bestFirst.sort(
        Comparator.comparing(ClusterStatus::leads)
            .thenComparing(node -> node.getObserved().getNodesCount())
            .reversed());
    List<StatusResponse> observers = new ArrayList<>();
    for (StatusResponse node : bestFirst) {
      if (observers.stream().noneMatch(each -> observes(each, node.getNode()))) {
        observers.add(node);
      }
    }
    return observers;
  }

  private static boolean observes(StatusResponse observer, int node) {
    return observer.getObserved().getLinksList().stream().anyMatch(link -> link.getFrom() == node)
        || observer.getObserved().getNodesList().stream().anyMatch(each -> each.getNode() == node);
  }

  /**
   * The failures that the nodes agree on. Of each node, the first observer that names it counts.
   */
  public List<Failure> failures() {
    List<Failure> failures = new ArrayList<>();
    for (StatusResponse observer : observers()) {
      List<Integer> named = failures.stream().map(Failure::getNode).toList();
      observer.getObserved().getFailuresList().stream()
          .filter(each -> !named.contains(each.getNode()))
          .forEach(failures::add);
    }
    return failures;
  }

  /** The newest leader; otherwise a node that follows it; otherwise the one that is furthest. */
  Optional<StatusResponse> bestInformed() {
    return nodes.stream()
        .max(
            Comparator.comparing((StatusResponse node) -> node.getLeader() != 0)
                .thenComparingLong(StatusResponse::getTerm)
                .thenComparing(ClusterStatus::leads)
                .thenComparingLong(StatusResponse::getAppliedIndex));
  }

  List<Member> silent() {
    return members().stream().filter(member -> !answers(member.getNode())).toList();
  }

  boolean answers(int node) {
    return nodes.stream().anyMatch(each -> each.getNode() == node);
  }

  List<Integer> voters() {
    return members().stream().filter(Member::getVoter).map(Member::getNode).toList();
  }

  int majority() {
    return voters().size() / 2 + 1;
  }

  /** How many more voters answer than a majority needs; negative if too few do. */
  long spareVoters() {
    return voters().stream().filter(this::answers).count() - majority();
  }

  static boolean leads(StatusResponse node) {
    return node.getRole().equals("leader");
  }
}
