package dev.palisade.kv.backup.ship;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.backup.archive.LogPiece;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class LagWatchTest extends BackupRig {

  @Test
  void aWriteThatWaitsForFiveSecondsIsToldWhileTheShipperHangs() throws IOException {
    leader.write();
    leader.lag.runOnce();
    pass(4);
    leader.lag.runOnce();
    assertThat(says(leader)).isEmpty();

    pass(1);
    leader.lag.runOnce();
    assertThat(says(leader)).singleElement().asString().contains("more than 5 s");

    pass(1, leader);
    assertRestores(leader);
  }

  @Test
  void anIdleClusterSendsRarelyAndIsNotLate() throws IOException {
    FakeNode follower = leader.follower(target);
    target.requests.clear();
    for (int second = 0; second < 240; second++) {
      leader.idle();
      pass(1, leader, follower);
    }

    assertThat(said).isEmpty();
    assertThat(target.requests).filteredOn(each -> each.startsWith("put log/")).hasSize(8);
  }

  @Test
  void aFolderThatIsNotSharedIsTold() throws IOException {
    FakeNode follower = leader.follower(new FakeTarget());

    write(25, leader, follower);

    assertThat(says(follower)).singleElement().asString().contains("do not share");
  }

  @Test
  void aNodeWithoutALeaderSendsWhatWasAcknowledged() throws IOException {
    FakeNode follower = leader.follower(target);
    write(1, leader, follower);
    leader.write();
    follower.knowsLeader = false;

    pass(2, follower);

    assertThat(LogPiece.listFrom(target, leader.appliedIndex(), 1)).isNotEmpty();
  }

  @Test
  void theAgeGrowsAlthoughTimestampsAreAhead() throws IOException {
    leader.aheadMillis = 7_200_000;
    write(5, leader);
    target.isAway = true;

    write(60, leader);

    assertThat(leader.lag.ageMillis(leader.keeper.restorable())).isBetween(60_000L, 61_000L);
  }

  @Test
  void theWarningOutlastsTheQuorum() throws IOException {
    target.isAway = true;
    write(7, leader);
    leader.leads = false;
    leader.knowsLeader = false;

    pass(1, leader);

    assertThat(leader.lag.warning()).get().asString().contains("more than 5 s");
  }
}
