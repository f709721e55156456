package dev.palisade.raft.detect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.SwimMessage.State;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProbesTest {
  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);

  @Test
  void aNodeBehindACutLinkIsReachableThroughAnotherUntilTheLinkWorks() {
    Ring ring = new Ring(3).run(10);
    ring.weather = (from, to, _) -> from.equals(N2) || to.equals(N2) ? 1 : -1;

    assertThat(ring.run(10).of(N1).health().reach())
        .containsExactly(new Reach(N2, State.ALIVE, null), new Reach(N3, State.ALIVE, N2));

    ring.weather = (_, _, _) -> 1;
    assertThat(ring.run(10).of(N1).health().reach()).contains(new Reach(N3, State.ALIVE, null));
  }

  @Test
  void nodesThatTookEachOtherForDeadRefuteItSoonAfterThePartition() {
    Ring ring = new Ring(3).run(10);
    ring.weather = (from, to, _) -> from.equals(N3) || to.equals(N3) ? -1 : 1;
    ring.run(90);
    assertThat(ring.of(N1).health().reach())
        .map(Reach::state)
        .containsExactly(State.ALIVE, State.DEAD);
    assertThat(ring.of(N3).health().reach()).map(Reach::state).containsOnly(State.DEAD);

    ring.weather = (_, _, _) -> 1;
    ring.run(3);

    assertThat(ring.members)
        .flatMap(node -> ring.of(node).health().reach())
        .map(Reach::state)
        .containsOnly(State.ALIVE);
  }

  @Test
  @Tag("long")
  void ofManyMembersItsGroupNamesADeadOneAtOnceAndTheOthersByGossip() {
    int size = Boolean.getBoolean("tests.full") ? 64 : 3 * Groups.MOST_MEMBERS;
    Ring ring = new Ring(size).run(6);
    NodeId last = ring.members.getLast();
    assertThat(ring.members).allMatch(node -> ring.verdicts(node.value()).isEmpty());
    assertThat(ring.of(N1).health().hears(last)).isTrue();

    ring.paused.add(last);

    assertThat(ring.run(3).verdicts(size - 1)).map(Verdict::node).containsExactly(last);
    assertThat(ring.run(50).verdicts(1)).map(Verdict::node).containsExactly(last);
    assertThat(ring.of(N1).health().hears(last)).isFalse();
    ring.paused.clear();
    assertThat(ring.run(25).verdicts(1)).isEmpty();
  }

  @Test
  void aRemovedMemberIsForgottenAlthoughOthersStillTalkOfIt() {
    Ring ring = new Ring(3).run(5);
    ring.paused.add(N3);
    ring.run(8).members.remove(N3);

    assertThat(ring.run(5).of(N1).health().reach()).map(Reach::node).containsExactly(N2);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 7, 9})
  void allMembersOfAGroupAgreeOnItAndTheVotersStayTogether(int votes) {
    for (int size = votes; size <= 64; size++) {
      List<NodeId> members = IntStream.rangeClosed(1, size).mapToObj(NodeId::new).toList();
      List<NodeId> voters = members.subList(size - votes, size);

      assertThat(Groups.of(voters.getFirst(), members, voters)).containsAll(voters);
      for (NodeId node : members) {
        List<NodeId> group = Groups.of(node, members, voters);
        assertThat(group)
            .contains(node)
            .hasSizeBetween(3, 11)
            .isEqualTo(Groups.of(group.getFirst(), members, voters));
      }
    }
  }
}
