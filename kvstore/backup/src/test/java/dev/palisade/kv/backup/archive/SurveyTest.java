package dev.palisade.kv.backup.archive;

import static dev.palisade.kv.backup.archive.LongArchive.DAY;
import static dev.palisade.kv.backup.archive.LongArchive.HOUR;
import static dev.palisade.kv.backup.archive.LongArchive.base;
import static dev.palisade.kv.backup.archive.LongArchive.chunk;
import static dev.palisade.kv.backup.archive.LongArchive.piece;
import static dev.palisade.kv.backup.archive.LongArchive.timeOf;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which moments an archive is said to restore. */
class SurveyTest {
  @Test
  @Tag("long")
  void aLongLogIsListedInPages() throws IOException {
    long end = Long.getLong("archive.days", 2) * DAY;
    LongArchive archive = new LongArchive(end);

    assertThat(Survey.listed(archive, (_, _) -> {}))
        .isEqualTo(new Survey(List.of(span(HOUR, end)), List.of()));
    assertThat(archive.longestListing).isLessThanOrEqualTo(64_000);
  }

  @Test
  void aBaseWithALostOrACutChunkBeginsNoSpan() throws IOException {
    LongArchive archive = new LongArchive(3 * HOUR + 5);
    archive.delete(chunk("own", HOUR));
    archive.put(chunk("own", 2 * HOUR), new byte[2]);
    List<Base> shown = new ArrayList<>();

    Survey survey = Survey.listed(archive, (base, _) -> shown.add(base));

    assertThat(shown).containsExactly(base(3 * HOUR));
    assertThat(survey.spans()).containsExactly(span(3 * HOUR, 3 * HOUR + 5));
    assertThat(survey.defects())
        .containsExactly(
            chunk("own", HOUR) + " is missing or cut",
            chunk("own", 2 * HOUR) + " is missing or cut");
  }

  @Test
  void ofManyDamagedPiecesAThousandAreNamed() throws IOException {
    LongArchive archive = new LongArchive(2 * HOUR + 5);
    LongStream.range(HOUR + 10, HOUR + 1_510)
        .mapToObj(LongArchive::piece)
        .forEach(archive.flipped::add);

    Survey survey = Survey.verified(archive);

    assertThat(survey.spans()).containsExactly(span(HOUR, HOUR + 9), span(2 * HOUR, 2 * HOUR + 5));
    assertThat(survey.defects()).hasSize(1_001).first().asString().startsWith("500 objects");
  }

  @Test
  void whatExpiresMeanwhileIsNoDefect() throws IOException {
    LongArchive archive = new LongArchive(3 * HOUR + 5);
    List<String> expired = List.of(base(HOUR).name(), base(2 * HOUR).name(), piece(HOUR + 1));

    assertThat(Survey.listed(archive, (_, _) -> expired.forEach(archive::delete)))
        .isEqualTo(new Survey(List.of(span(3 * HOUR, 3 * HOUR + 5)), List.of()));
  }

  @Test
  void aSpanHasExactlyTheEntriesThatABaseAndPiecesLeadTo() {
    for (int seed = 0; seed < 2_000; seed++) {
      Random random = new Random(seed);
      List<Base> bases =
          random.longs(4, 1, 40).distinct().sorted().mapToObj(LongArchive::base).toList();
      List<LogPiece> pieces =
          random
              .longs(12, 1, 40)
              .mapToObj(first -> new LogPiece(first, first + random.nextInt(8), 0, 0, 0))
              .sorted(Comparator.comparingLong(LogPiece::last))
              .toList();
      List<Long> reached = new ArrayList<>();
      for (long index : LongStream.range(1, 50).toArray()) {
        boolean isInLog =
            pieces.stream().anyMatch(piece -> piece.first() <= index && index <= piece.last());
        if (bases.contains(base(index)) || (isInLog && reached.contains(index - 1))) {
          reached.add(index);
        }
      }
      Spans spans = new Spans(bases);
      pieces.forEach(spans::add);

      assertThat(
              spans.all().stream()
                  .flatMap(
                      span -> LongStream.rangeClosed(span.base().index(), span.lastIndex()).boxed())
                  .toList())
          .as("seed %d", seed)
          .isEqualTo(reached);
    }
  }

  private static Span span(long from, long to) {
    return new Span(base(from), to, timeOf(to));
  }
}
