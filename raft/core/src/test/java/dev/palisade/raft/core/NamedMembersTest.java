package dev.palisade.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class NamedMembersTest {
  private static final NodeId ONE = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final List<String> URLS = List.of("http://b:1");
  private static final Membership OLD =
      Membership.ofVoters(List.of(ONE)).withAddresses(Map.of(ONE, new MemberAddress("a:1", "a:2")));
  private static final Membership NEW = OLD.atFeatureLevel(FeatureLevel.IN_PLACE);
  private static final Status LEADS =
      new Status(Effect.RoleName.LEADER, 1, ONE, 1, 1, 1, 1, 1, null, List.of());

  @Test
  void aMemberWithoutUrlsGetsThemOnlyAtItsOwnAddress() {
    assertThat(after(NEW, ONE, named("http://a:1")).addresses())
        .containsEntry(ONE, named("http://a:1"));
    assertThat(after(NEW, ONE, named("http://other:1"))).isEqualTo(NEW);
    assertThat(after(NEW, ONE, new MemberAddress("a:1", "a:3"))).isEqualTo(NEW);
  }

  @Test
  void aNodeWithoutANameThatWasAddedByUrlPublishesItsPortForClients() {
    Membership added = NamedMembers.add(NEW, URLS, false).after(NEW);

    assertThat(after(added, TWO, new MemberAddress("b:1", "b:2")).addresses())
        .containsEntry(
            TWO, new MemberAddress("b:1", "b:2", new MemberProfile("n2", URLS, List.of())));
    assertThat(after(added, TWO, new MemberAddress("b:1", "nonsense"))).isEqualTo(added);
  }

  @Test
  void aSuccessorSharesAnAddressAndNeverVotesBesideItsPredecessor() {
    Membership now = after(NEW, ONE, named("http://a:1"));
    Membership both =
        new Membership(List.of(ONE), List.of(), List.of(TWO))
            .withAddresses(Map.of(TWO, named("http://a:1")));

    assertThat(MembershipDefect.of(now, both)).isNull();
    assertThat(MembershipDefect.of(both.after(now), Membership.ofVoters(List.of(ONE, TWO))))
        .contains("only vote in its place");
    assertThat(MembershipDefect.of(both.after(now), Membership.ofVoters(List.of(TWO)))).isNull();
  }

  private static Membership after(Membership now, NodeId node, MemberAddress announced) {
    var change = NamedMembers.next(LEADS, now, new TreeMap<>(Map.of(node, announced)));
    return change == null ? now : change.target().after(now);
  }

  private static MemberAddress named(String peerUrl) {
    return MemberAddress.of(new MemberProfile("a", List.of(peerUrl), List.of("http://a:2379")));
  }
}
