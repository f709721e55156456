package dev.palisade.raft.replica.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Effect.RoleName;
import dev.palisade.raft.core.Status;
import dev.palisade.raft.detect.Health;
import dev.palisade.raft.detect.Report;
import dev.palisade.raft.replica.bootstrap.Applicant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** n1 leads, and the machine of n3 starts empty. */
class SuccessionTest {
  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);
  private static final NodeId N4 = new NodeId(4);
  private static final List<NodeId> BOTH = List.of(N1, N2);

  private final Succession succession = new Succession(N1);
  private Membership now =
      Membership.ofVoters(List.of(N1, N2, N3))
          .withAddresses(
              Map.of(N1, address("a", "a"), N2, address("b", "b"), N3, address("c", "c")))
          .atFeatureLevel(FeatureLevel.SUCCESSORS);
  private long nanos;

  @Test
  void anApplicantNeedsTheNameAndTheAddress() {
    assertThat(apply(address("typo", "c"), BOTH)).isNull();
    assertThat(apply(address("c", "typo"), BOTH)).isNull();
    assertThat(apply(address("c", "c"), BOTH)).isNotNull();
  }

  @Test
  void theLeaderAloneCannotCallAMemberSilent() {
    assertThat(apply(address("c", "c"), List.of(N1))).isNull();
    assertThat(succession.obstacles()).singleElement().asString().contains("still answers");
  }

  @Test
  void anIdThatMayNotBeCommittedIsNotGiven() {
    succession.ended(Objects.requireNonNull(apply(address("c", "c"), BOTH)), false);

    assertThat(succession.grants()).isEmpty();
  }

  @Test
  void aSuccessorVotesOnlyWhileItsPredecessorIsSilent() {
    commit(apply(address("c", "c"), BOTH));

    assertThat(next(List.of(N1, N2, N3, N4))).isNull();
    commit(next(List.of(N1, N2, N4)));
    assertThat(now.voters()).containsExactly(N1, N2, N4);
  }

  @Test
  void aNodeThatAlwaysStartsEmptyAddsOneLearnerAndIsSlowedDown() {
    for (int i = 0; i < Succession.MOST_IN_AN_HOUR; i++) {
      commit(apply(address("c", "c"), BOTH));
      assertThat(now.members()).hasSize(4);
    }

    assertThat(apply(address("c", "c"), BOTH)).isNull();
    nanos += 3_600_000_000_000L;
    assertThat(apply(address("c", "c"), BOTH)).isNotNull();
  }

  private Succession.@Nullable Plan apply(MemberAddress address, List<NodeId> reporting) {
    nanos++;
    succession.applied(new Applicant(nanos, address), now, nanos);
    return next(reporting);
  }

  /** These nodes hear each other, and nobody else. */
  private Succession.@Nullable Plan next(List<NodeId> reporting) {
    List<Report.Link> links =
        now.members().stream()
            .map(
                each ->
                    new Report.Link(
                        each,
                        0,
                        reporting.contains(each) ? 0 : 3_000,
                        0,
                        0,
                        0,
                        Report.Clock.UNKNOWN,
                        Report.Requests.NONE))
            .toList();
    Health health =
        new Health(
            N1,
            reporting.stream().map(each -> new Report(each, 1, Report.Vitals.IDLE, links)).toList(),
            List.of());
    List<Status.Peer> peers =
        now.members().stream()
            .skip(1)
            .map(each -> new Status.Peer(each, "replicate", 1, 2))
            .toList();
    return succession.next(
        new Status(RoleName.LEADER, 1, N1, 1, 1, 1, 1, 1, null, peers), now, health, nanos);
  }

  private void commit(Succession.@Nullable Plan plan) {
    now = Objects.requireNonNull(plan).request().target().after(now);
    succession.ended(plan, true);
  }

  private static MemberAddress address(String name, String host) {
    return MemberAddress.of(
        new MemberProfile(name, List.of("http://" + host + ":7001"), List.of()));
  }
}
