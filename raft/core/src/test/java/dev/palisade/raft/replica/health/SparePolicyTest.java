package dev.palisade.raft.replica.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Effect.RoleName;
import dev.palisade.raft.core.Status;
import dev.palisade.raft.detect.Health;
import dev.palisade.raft.detect.Report;
import dev.palisade.raft.detect.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SparePolicyTest {
  private static final long MINUTE = 60_000_000_000L;
  private static final NodeId LEADER = new NodeId(1);
  private static final NodeId OTHER = new NodeId(2);
  private static final NodeId DEAD = new NodeId(3);
  private static final NodeId SPARE = new NodeId(4);

  private final SparePolicy policy = new SparePolicy(MINUTE);
  private final Membership membership =
      new Membership(List.of(LEADER, OTHER, DEAD), List.of(), List.of(SPARE));
  private final List<Verdict> verdicts = new ArrayList<>(List.of(down(DEAD, LEADER, OTHER)));
  private long term = 1;
  private long spareIndex = 5_000;
  private long silentMillis = 60_000;

  private static Verdict down(NodeId node, NodeId... observers) {
    return new Verdict(Verdict.Kind.DOWN, node, null, "for long", List.of(observers), 0);
  }

  private SparePolicy.@Nullable Plan at(long nanos) {
    Report.Link link =
        new Report.Link(
            DEAD, 50, silentMillis, 0, 0, 0, Report.Clock.UNKNOWN, Report.Requests.NONE);
    List<Report> reports =
        List.of(
            new Report(LEADER, 1, Report.Vitals.IDLE, List.of(link)),
            new Report(SPARE, 1, Report.Vitals.IDLE, List.of()));
    List<Status.Peer> peers =
        List.of(new Status.Peer(SPARE, "replicate", spareIndex, spareIndex + 1));
    Status status =
        new Status(RoleName.LEADER, term, LEADER, 5_000, 5_000, 5_000, 5_000, 5_000, null, peers);
    return policy.next(status, membership, new Health(LEADER, reports, verdicts), nanos);
  }

  @BeforeEach
  void aNewLeaderWaits() {
    assertThat(at(0)).isNull();
  }

  @Test
  void theSpareTakesTheDeadVotersPlaceAndTheNextPlanWaits() {
    Membership target = Objects.requireNonNull(at(MINUTE)).request().target();
    assertThat(target.voters()).containsExactly(LEADER, OTHER, SPARE);
    assertThat(target.learners()).isEmpty();
    assertThat(at(2 * MINUTE - 1)).isNull();
    assertThat(at(2 * MINUTE)).isNotNull();
    term++;
    assertThat(at(4 * MINUTE)).as("in a new term").isNull();
  }

  @Test
  void aVoterStaysThatWasHeardLatelyOrThatOnlyAMinorityOfTheVotersMisses() {
    silentMillis = 59_999;
    assertThat(at(MINUTE)).isNull();
    silentMillis = 60_000;
    verdicts.set(0, down(DEAD, LEADER, SPARE));
    assertThat(at(MINUTE)).isNull();
  }

  @Test
  void aSpareThatIsBehindOrSuspectedReplacesNobody() {
    spareIndex = 3_999;
    assertThat(at(MINUTE)).isNull();
    spareIndex = 5_000;
    verdicts.add(down(SPARE, LEADER, OTHER));
    assertThat(at(MINUTE)).isNull();
  }
}
