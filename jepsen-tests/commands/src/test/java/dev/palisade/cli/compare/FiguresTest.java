package dev.palisade.cli.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class FiguresTest {
  private final Figures figures = new Figures();

  FiguresTest() {
    for (double rate : List.of(9_000.0, 1_000.0, 2_000.0)) {
      figures.add(
          "palisade",
          List.of(new Figure("puts", "puts a second", rate), new Figure("fill", "fill", 0.25)));
      figures.add(
          "etcd",
          List.of(new Figure("puts", "puts a second", rate * 2), new Figure("fill", "fill", 1.5)));
    }
  }

  @Test
  void theTableHasTheMedianAndTheRangeOfTheRounds() {
    assertThat(figures.table().markdown())
        .contains(
            "| puts a second | 2,000 (1,000 to 9,000) | 4,000 (2,000 to 18,000) |",
            "| fill | 0.25 (0.25 to 0.25) | 1.5 (1.5 to 1.5) |");
  }

  @Test
  void aBarOfTwiceTheValueIsTwiceAsLong() {
    assertThat(figures.bars(""))
        .containsSubsequence("width=\"152.0\"", ">2,000<", "width=\"304.0\"", ">4,000<");
  }

  @Test
  void aTimelineShowsOnlyTheIntervals() {
    assertThat(figures.timeline(1, 10, "puts", "").lines())
        .filteredOn(line -> line.startsWith("<circle"))
        .hasSize(2);
  }

  @Test
  void aRunInWhichAllFailedCanBeDrawn() {
    assertThat(new Figures().timeline(3, 10, "puts", "") + new Figures().bars(""))
        .doesNotContain("NaN");
  }

  @Test
  void aFigureSurvivesItsWayFromTheDriver() throws IOException {
    Figure figure = new Figure("fill_seconds", "fill, seconds", 1.25);
    assertThat(Figure.parse(figure.json().toString())).isEqualTo(figure);
    assertThatThrownBy(() -> Figure.parse("{}")).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> Figure.parse("{")).isInstanceOf(IOException.class);
  }
}
