package dev.palisade.cli.top;

import dev.palisade.cli.nodes.NodeView;
import dev.palisade.client.NodeStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds all members from the nodes that the user has named: each knows only its own clients. */
final class AllMembers {
  private AllMembers() {}

  /**
   * One endpoint for each member, the leader's first. An endpoint that has answered is preferred.
   */
  static List<String> of(List<NodeView> views) {
    Map<Integer, String> endpoints = new TreeMap<>();
    views.forEach(
        view -> view.status().ifPresent(it -> endpoints.putIfAbsent(it.node(), view.endpoint())));
    Optional<NodeStatus> newest =
        NodeView.statuses(views).max(Comparator.comparingLong(NodeStatus::appliedIndex));
    if (newest.isEmpty()) {
      return views.stream().map(NodeView::endpoint).toList();
    }
    newest.get().members().stream()
        .filter(member -> !member.clientEndpoint().isEmpty())
        .forEach(member -> endpoints.putIfAbsent(member.node(), member.clientEndpoint()));
    return endpoints.entrySet().stream()
        .sorted(Comparator.comparing(each -> each.getKey() != newest.get().leader()))
        .map(Map.Entry::getValue)
        .toList();
  }

  static String why(Throwable failure) {
    return String.valueOf(failure.getMessage());
  }
}
