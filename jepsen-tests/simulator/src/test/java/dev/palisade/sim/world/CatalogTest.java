package dev.palisade.sim.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.LogPiece;
import java.util.List;
import org.junit.jupiter.api.Test;

class CatalogTest {
  @Test
  void piecesOfSeveralLeadersMayOverlap() {
    Catalog catalog =
        new Catalog(
            List.of(new Base(3, 3), new Base(8, 8)),
            List.of(piece(1, 5), piece(6, 7), piece(4, 9), piece(8, 9), piece(8, 12)));

    assertThat(catalog.spans()).extracting(Catalog.Span::lastIndex).containsExactly(12L);
    assertThat(catalog.gaps()).isEmpty();
  }

  @Test
  void aGapEndsASpanUntilTheNextBase() {
    Catalog catalog =
        new Catalog(
            List.of(new Base(3, 3), new Base(10, 10)),
            List.of(piece(1, 5), piece(8, 12), piece(14, 20)));

    assertThat(catalog.spans()).extracting(Catalog.Span::lastIndex).containsExactly(5L, 12L);
    assertThat(catalog.gaps())
        .containsExactly(
            "the log entries 6 to 7 are missing", "the log entries 13 to 13 are missing");
  }

  private static LogPiece piece(long first, long last) {
    return new LogPiece(first, last, last, 1, 100);
  }
}
