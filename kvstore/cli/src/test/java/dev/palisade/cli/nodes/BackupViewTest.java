package dev.palisade.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.client.NodeStatus;
import dev.palisade.client.NodeStatuses;
import dev.palisade.proto.kv.BackupState;
import dev.palisade.proto.kv.RehearsalState;
import dev.palisade.proto.kv.StatusResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What health says about the continuous backup. */
class BackupViewTest {
  @Test
  void theMomentOfTheNewestLeaderCountsAlthoughOthersClaimMore() {
    BackupView view =
        new BackupView(
            List.of(
                node(1, "leader", 4, upTo(8)),
                node(2, "leader", 5, upTo(2)),
                node(3, "follower", 5, upTo(9))));
    assertThat(view.text()).contains("restorable up to 1970-01-01T00:00:02");
  }

  @Test
  void withoutALeaderTheNewestMomentCounts() {
    BackupView view =
        new BackupView(List.of(node(1, "candidate", 6, upTo(8)), node(3, "follower", 5, upTo(9))));
    assertThat(view.text()).contains("restorable up to 1970-01-01T00:00:09");
  }

  @Test
  void warningsOfEveryNodeAndAFailedRehearsalAreProblems() {
    RehearsalState.Builder last =
        RehearsalState.newBuilder()
            .setIndex(7)
            .setAgeMillis(60_000)
            .setTookMillis(1_500)
            .setProblem("it failed");
    BackupView view =
        new BackupView(
            List.of(
                node(1, "leader", 5, upTo(8).setRehearsal(last).setRepairs(2)),
                node(2, "follower", 5, upTo(8).setRehearsal(last).addWarnings("it is empty"))));
    assertThat(view.text().lines())
        .endsWith(
            "repairs: 2 since the nodes started",
            "rehearsal: last succeeded 60 s ago, at entry 7, and took 1.5 s",
            "warning: n2: it is empty",
            "warning: it failed");
    assertThat(String.valueOf(view.json()))
        .containsIgnoringWhitespaces("\"problems\":[\"n2: it is empty\",\"it failed\"]");
  }

  private static BackupState.Builder upTo(long second) {
    return BackupState.newBuilder().setRestorableHlc((1_000 * second) << 16);
  }

  private static NodeStatus node(int id, String role, long term, BackupState.Builder backup) {
    return NodeStatuses.of(
        StatusResponse.newBuilder()
            .setNode(id)
            .setRole(role)
            .setTerm(term)
            .setBackup(backup)
            .build());
  }
}
