package dev.palisade.kv.backup.ship;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OwnershipTest extends BackupRig {

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCopyNeitherWritesNorDeletesEvenWithoutItsLog(boolean originalRestarts) throws IOException {
    FakeNode copy = leader.copy();
    if (originalRestarts) {
      leader.lead();
    }
    write(5, leader);
    target.requests.clear();

    copy.lead();
    write(20, copy);
    copy.dropLog();
    copy.restart();
    write(2 * KEEP_SECONDS, copy);

    assertThat(copy.keeper.problem()).contains("belongs to a copy");
    assertThat(copy.keeper.restorableIndex()).isZero();
    assertThat(target.requests).allMatch(each -> each.matches("(get|list) .*"));
  }

  @Test
  void anIdleClusterNoticesThatACopyWasFirst() throws IOException {
    FakeNode copy = leader.copy();
    copy.lead();
    write(5, copy);
    target.requests.clear();

    write(40, leader);

    assertThat(leader.keeper.problem()).contains("belongs to a copy");
    assertThat(target.requests).allMatch(each -> each.matches("(get|list) .*"));
  }

  @ParameterizedTest
  @CsvSource({"0,0,35", "1,0,35", "7,0,35", "0,4,6", "1,4,6", "7,4,6"})
  void ofTwoCopiesThatWriteInTheSameInstantOneGoesOn(int lead, int pauseSeconds, int noticeSeconds)
      throws IOException {
    pass(pauseSeconds, leader);
    FakeNode copy = leader.copy();
    copy.lead();
    IntStream.range(0, lead).forEach(_ -> copy.write());
    copy.aheadMillis = 1;
    target.beforeNextPut = copy.keeper.shipper()::runOnce;

    write(noticeSeconds, leader, copy);
    assertSaid("belongs to a copy");
    write(100, leader, copy);

    boolean hasCopyWon = copy.keeper.problem().isEmpty();
    assertRestores(hasCopyWon ? copy : leader);
    assertThat((hasCopyWon ? leader : copy).keeper.problem()).contains("belongs to a copy");
  }

  @Test
  void aNodeThatNeverSawTheArchiveContinuesItAfterAnOutageThatOutlastsTheLog() throws IOException {
    target.isAway = true;
    write(100, leader);
    FakeNode next = leader.follower(target);
    next.lead();
    write(10, next);
    next.dropLog();

    target.isAway = false;
    write(10, next);

    assertRestores(next);
  }
}
