package dev.palisade.kv.backup.ship;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.Names;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExpiryTest extends BackupRig {

  @Test
  void anUnchangedFileIsNotSentAgainAndOutlivesItsFirstBase() throws IOException {
    String first = target.names("bases/").getFirst();

    write(2 * KEEP_SECONDS, leader);

    assertThat(target.objects).doesNotContainKey(first);
    assertThat(target.requests).filteredOn(each -> each.matches("put .*-same")).hasSize(1);
    assertThat(target.names("files/")).hasSize(target.names("bases/").size() + 1);
    assertThat(said).isEmpty();
    assertRestores(leader);
  }

  @Test
  void aFullTargetDrains() throws IOException {
    write(KEEP_SECONDS + 200, leader);
    target.quotaBytes = target.bytes();

    write(150, leader);

    assertSaid("the target is full");
    assertRestores(leader);
  }

  @Test
  void aFullTargetLosesTheFilesOfABaseThatWasNeverFinished() throws IOException {
    String orphan = Names.of(Names.FILES, leader.appliedIndex(), 0, 0) + "-left";
    target.objects.put(orphan, new byte[50_000]);
    target.quotaBytes = target.bytes();

    write(35, leader);

    assertThat(target.objects).doesNotContainKey(orphan);
    assertRestores(leader);
  }

  @Test
  void aBaseStaysWhileTheNextOneIsBroken() throws IOException {
    write(KEEP_SECONDS + 20, leader);
    List<Base> bases = Base.list(target);
    target.objects.remove(bases.get(1).read(target).files().getLast().chunks().getFirst());

    write(KEEP_SECONDS / 2, leader);

    assertThat(Base.list(target)).contains(bases.getFirst());
  }

  @Test
  void timestampsFromTheFutureLetNothingExpire() throws IOException {
    write(KEEP_SECONDS / 2 + 10, leader);
    leader.aheadMillis = 7_200_000;

    write(60, leader);

    assertThat(target.requests).noneMatch(each -> each.startsWith("delete"));
  }

  @Test
  void aTargetThatRefusesDeletesStillGetsLogAndBases() throws IOException {
    target.refusesDeletes = true;

    write(3 * KEEP_SECONDS, leader);

    assertThat(says(leader)).containsExactly("access denied");
    assertThat(target.names("bases/")).hasSizeGreaterThan(5);
    assertThat(leader.keeper.restorableIndex()).isEqualTo(leader.appliedIndex());
  }

  @Test
  void theReportNamesNoMomentThatWasDeleted() throws IOException {
    write(KEEP_SECONDS * 3 / 2 + 60, leader);

    assertThat(Report.read(target).restorable().fromHlc())
        .isEqualTo(Base.list(target).getFirst().hlc());
  }
}
