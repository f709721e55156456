package dev.palisade.kv.backup.archive;

import static dev.palisade.kv.backup.archive.LongArchive.DAY;
import static dev.palisade.kv.backup.archive.LongArchive.HOUR;
import static dev.palisade.kv.backup.archive.LongArchive.base;
import static dev.palisade.kv.backup.archive.LongArchive.chunk;
import static dev.palisade.kv.backup.archive.LongArchive.piece;
import static dev.palisade.kv.backup.archive.LongArchive.revisionAt;
import static dev.palisade.kv.backup.archive.LongArchive.timeOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.state.store.ClockFault;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores from an archive of a year, which has 31 million pieces. */
class ReplayTest {
  private static final long YEAR = 365 * DAY;

  /** A base whose last entry made a revision; that of the next one did not. */
  private static final long BASE = 210 * DAY + 14 * HOUR;

  private static LongArchive year;

  private final LongArchive archive = new LongArchive(year);
  private final List<String> damaged = new ArrayList<>();

  @BeforeAll
  static void writeTheBases() throws IOException {
    year = new LongArchive(YEAR + 100);
  }

  @ParameterizedTest
  @ValueSource(longs = {HOUR + 5, BASE + 3_500, YEAR + 92})
  void aRestoreReadsOnlyTheHourOfItsMoment(long near) throws IOException {
    long index = near - near % 7;
    for (RestorePoint point :
        List.of(
            RestorePoint.atIndex(index),
            RestorePoint.atTime(timeOf(index) + 5),
            RestorePoint.atRevision(revisionAt(index)))) {
      archive.listings = 0;
      archive.reads = 0;
      assertThat(restore(point)).isEqualTo(index);
      assertThat(archive.listings).isLessThan(20);
      assertThat(archive.reads).isLessThan(index % HOUR + 30);
    }
    assertThat(archive.longestListing).isLessThanOrEqualTo(4_000);
    assertThat(damaged).isEmpty();
  }

  @Test
  void theSearchFindsTheBasesAtTheEdgesOfItsPages() throws IOException {
    for (long page = 1; page <= 8; page++) {
      for (long hours = 1_000 * page - 4; hours <= 1_000 * page + 2; hours++) {
        assertThat(new BaseSearch(archive, new Defects()).before(hours * HOUR + 1))
            .isEqualTo(base(hours * HOUR));
      }
    }
  }

  @Test
  void anOlderBaseReplacesAllThatShareALostFile() throws IOException {
    long index = 210 * DAY + 3 * HOUR + 10;
    archive.delete(chunk("shared", 210 * DAY));

    assertThat(restore(RestorePoint.atTime(timeOf(index)))).isEqualTo(index);
    assertThat(damaged).containsExactly(chunk("shared", 210 * DAY));
    assertThat(archive.listings).isLessThan(60);
    assertThat(archive.reads).isLessThan(4 * HOUR + 30);
  }

  @Test
  void aSearchByRevisionPassesOverDamagedBases() throws IOException {
    archive.flipped.addAll(List.of(base(1_000 * HOUR).name(), base(BASE).name()));

    assertThat(restore(RestorePoint.atRevision(revisionAt(BASE + 7)))).isEqualTo(BASE + 7);
    assertThat(damaged).hasSameElementsAs(archive.flipped);
    assertThat(archive.reads).isLessThan(HOUR + 50);
  }

  @Test
  void anOverlappingPieceReplacesADamagedAndALostOne() throws IOException {
    archive.flipped.add(piece(BASE + 5));
    archive.delete(piece(BASE + 9));
    archive.addPiece(BASE + 3, BASE + 2_000);

    assertThat(restore(RestorePoint.atIndex(BASE + 1_500))).isEqualTo(BASE + 1_500);
    assertThat(damaged).containsExactly(piece(BASE + 5));
    assertThat(archive.reads).isLessThan(10);
  }

  @Test
  void aGapIsNamedWithTheMomentsAroundItAfterFewRequests() throws IOException {
    archive.delete(piece(BASE + 9));

    assertThatThrownBy(() -> restore(RestorePoint.atTime(timeOf(BASE + 20))))
        .hasMessageContaining("entries %d to %d are missing", BASE + 9, BASE + 9);
    List<Span> advice = Survey.around(BASE + 8, archive, new Defects()).spans();

    assertThat(advice)
        .map(span -> span.base().index())
        .containsExactly(HOUR, BASE, BASE + HOUR, YEAR);
    assertThat(advice).map(Span::lastIndex).contains(BASE + 8, YEAR + 100);
    assertThat(archive.listings + archive.reads).isLessThan(160);
  }

  @Test
  void momentsOutsideTheArchiveAreRefusedAfterFewRequests() {
    for (long index : List.of(10L, 2 * YEAR)) {
      for (RestorePoint point :
          List.of(RestorePoint.atTime(timeOf(index)), RestorePoint.atRevision(revisionAt(index)))) {
        assertThatThrownBy(() -> restore(point)).isInstanceOf(OutOfReachException.class);
      }
    }
    assertThat(archive.listings + archive.reads).isLessThan(160);
  }

  @Test
  void theNewestMomentIsFoundWithoutReadingTheLog() throws IOException {
    archive.put(chunk("own", YEAR), new byte[1]);

    assertThat(Survey.newest(archive, damage -> damaged.add(damage.object())))
        .contains(new Span(base(YEAR - HOUR), YEAR + 100, timeOf(YEAR + 100)));
    assertThat(damaged).containsExactly(chunk("own", YEAR));
    assertThat(archive.listings + archive.reads).isLessThan(20);
  }

  @Test
  void aRevisionNamesOneEntryWhicheverBasesExist() throws IOException {
    RestorePoint point = RestorePoint.atRevision(revisionAt(BASE + HOUR));
    assertThat(restore(point)).isEqualTo(BASE + HOUR - 2);

    archive.delete(base(BASE + HOUR).name());
    assertThat(restore(point)).isEqualTo(BASE + HOUR - 2);
  }

  @Test
  void aBaseThatEndsWithTheEntryOfARevisionNeedsNoLog() throws IOException {
    archive.delete(piece(BASE - 20));

    assertThat(restore(RestorePoint.atRevision(revisionAt(BASE)))).isEqualTo(BASE);
  }

  @Test
  void aRevisionWhoseEntryHasExpiredGivesTheOldestBaseThatHasIt() throws IOException {
    RestorePoint point = RestorePoint.atRevision(revisionAt(HOUR));

    assertThat(restore(point)).isEqualTo(HOUR);
  }

  @Test
  void aTimeOfAWrongClockIsRefusedButATimestampIsNot() throws IOException {
    ClockMarks.write(archive, List.of(new ClockFault(timeOf(BASE + 5), timeOf(BASE + DAY))));

    assertThatThrownBy(() -> restore(RestorePoint.atTime(timeOf(BASE + 9) - 1)))
        .hasMessageContaining("a clock of the cluster was wrong");
    assertThat(restore(RestorePoint.atTime(timeOf(BASE + 9)))).isEqualTo(BASE + 9);
    assertThat(restore(RestorePoint.atTime(timeOf(BASE + 5) - 1))).isEqualTo(BASE + 4);
    assertThat(restore(RestorePoint.atTime(timeOf(BASE + DAY + 1) - 1))).isEqualTo(BASE + DAY);
  }

  private long restore(RestorePoint point) throws IOException {
    return new Replay(archive, archive, damage -> damaged.add(damage.object()))
        .to(point)
        .appliedIndex();
  }
}
