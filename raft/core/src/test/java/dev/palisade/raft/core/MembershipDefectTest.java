package dev.palisade.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.Eviction;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MembershipDefectTest {
  private static final List<NodeId> THREE = nodes(1, 3);

  @Test
  void aClusterHasAtMost64Members() {
    Membership now = Membership.ofVoters(THREE);
    assertThat(MembershipDefect.of(now, withLearners(nodes(4, 64)))).isNull();
    assertThat(MembershipDefect.of(now, withLearners(nodes(4, 65))))
        .isEqualTo(
            "a cluster has at most 64 members, and this change would need 65 at the same time");
  }

  @Test
  void membersThatLeaveCountUntilTheyAreGone() {
    Membership full = withLearners(nodes(4, 64));
    assertThat(MembershipDefect.of(full, withLearners(nodes(5, 65))))
        .contains("would need 65 at the same time");
    assertThat(MembershipDefect.of(full, withLearners(nodes(5, 64)))).isNull();
  }

  @Test
  void after10000RemovalsMembersCanOnlyBeRemoved() {
    Membership old =
        new Membership(
            THREE, List.of(), nodes(4, 5), nodes(10, 10_009), Collections.emptySortedMap());
    assertThat(MembershipDefect.of(old, withLearners(nodes(4, 6))))
        .startsWith("this cluster has removed 10000 members and accepts no new ones");
    assertThat(MembershipDefect.of(old, withLearners(nodes(4, 4)))).isNull();
  }

  @Test
  void anEvictionNeedsTheRemovalOfItsNode() {
    Membership now = withLearners(nodes(4, 4));
    Eviction eviction = Eviction.decided(new NodeId(4), "it hangs");
    Membership without = Membership.ofVoters(THREE).with(eviction);
    assertThat(MembershipDefect.of(now.atFeatureLevel(3), without)).isNull();
    assertThat(MembershipDefect.of(now.atFeatureLevel(3), now.with(eviction)))
        .isEqualTo("n4 cannot be evicted unless it is removed");
  }

  private static Membership withLearners(List<NodeId> learners) {
    TreeMap<NodeId, MemberAddress> addresses = new TreeMap<>();
    for (NodeId node : learners) {
      int port = 10_000 + 2 * node.value();
      addresses.put(node, new MemberAddress("a:" + port, "a:" + (port + 1)));
    }
    return new Membership(THREE, List.of(), learners).withAddresses(addresses);
  }

  private static List<NodeId> nodes(int from, int to) {
    return IntStream.rangeClosed(from, to).mapToObj(NodeId::new).toList();
  }
}
