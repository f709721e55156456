package dev.palisade.harness.internal.palisade;

import dev.palisade.client.NodeStatus;
import dev.palisade.harness.cluster.NodePlan;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Follows the ids that a cluster of named members chooses for itself. Thread-safe. */
final class ChosenIds {
  private final Map<Integer, NodePlan> plansByNumber = new TreeMap<>();
  private final TreeMap<Integer, Integer> numbersById = new TreeMap<>();

  /** By number, the newest id whose disk was wiped. */
  private final Map<Integer, Integer> wiped = new TreeMap<>();

  private long clusterId;

  static String nameOf(NodePlan node) {
    return "m" + node.number();
  }

  synchronized void planned(List<NodePlan> plans) {
    plans.forEach(
        plan ->
            plansByNumber.merge(
                plan.number(),
                plan,
                (old, next) -> next.generation() > old.generation() ? next : old));
  }

  /** Learns from a status, and says whether it is of the first cluster that was seen. */
  synchronized boolean learn(NodeStatus status) {
    clusterId = clusterId == 0 ? status.clusterId() : clusterId;
    if (status.clusterId() != clusterId) {
      return false;
    }
    for (NodeStatus.Member member : status.members()) {
      plansByNumber.values().stream()
          .filter(plan -> plan.peerBind().toString().equals(member.peerEndpoint()))
          .forEach(plan -> numbersById.put(member.node(), plan.number()));
    }
    return true;
  }

  synchronized void wiped(int number) {
    wiped.put(number, idOf(number));
  }

  /** 0 if unknown. */
  synchronized int numberOf(int id) {
    return numbersById.getOrDefault(id, 0);
  }

  /** The newest; 0 if unknown. */
  synchronized int idOf(int number) {
    return numbersById.descendingKeySet().stream()
        .filter(id -> numberOf(id) == number)
        .findFirst()
        .orElse(0);
  }

  /** The node that runs under this id; empty once its disk was wiped. */
  synchronized Optional<NodePlan> planOf(int id) {
    return Optional.ofNullable(plansByNumber.get(numberOf(id)))
        .filter(plan -> id > wiped.getOrDefault(plan.number(), 0));
  }
}
