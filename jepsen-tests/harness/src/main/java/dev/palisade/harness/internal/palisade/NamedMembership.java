package dev.palisade.harness.internal.palisade;

import dev.palisade.client.MembershipChange;
import dev.palisade.client.NodeStatus;
import dev.palisade.harness.cluster.Membership;
import dev.palisade.harness.cluster.NodePlan;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Changes a cluster that replaces its lost members. It requests nothing for a node whose address is
 * a member's already. Thread-safe.
 *
 * @param scheme of the peers' URLs
 */
record NamedMembership(PalisadeMembership byIds, ChosenIds ids, String scheme)
    implements Membership {
  @Override
  public Optional<Map<Integer, Boolean>> members(NodePlan leader) {
    return byIds
        .settledStatus(leader)
        .filter(ids::learn)
        .map(
            status -> {
              Map<Integer, Boolean> members = new TreeMap<>();
              for (NodeStatus.Member member : status.members()) {
                ids.planOf(member.node())
                    .ifPresent(plan -> members.put(plan.member(), member.voter()));
              }
              return members;
            });
  }

  @Override
  public void add(NodePlan leader, NodePlan joining) {
    String address = joining.peerBind().toString();
    if (byIds
        .settledStatus(leader)
        .filter(
            status ->
                status.members().stream().noneMatch(each -> each.peerEndpoint().equals(address)))
        .isPresent()) {
      byIds.change(leader, MembershipChange.addVoterByUrl(scheme + "://" + address));
    }
  }

  /** The leader does that. */
  @Override
  public void promote(NodePlan leader, int member) {}

  @Override
  public void remove(NodePlan leader, int member) {
    byIds.remove(leader, ids.idOf(NodePlan.numberOf(member)));
  }

  @Override
  public Optional<String> transfer(NodePlan leader, NodePlan to) {
    return byIds.transfer(leader, ids.idOf(to.number()));
  }

  @Override
  public void wipe(NodePlan node) {
    ids.wiped(node.number());
    byIds.wipe(node);
  }
}
