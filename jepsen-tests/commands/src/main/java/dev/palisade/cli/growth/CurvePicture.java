package dev.palisade.cli.growth;

import dev.palisade.cli.rig.Chart;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A curve as SVG: a panel for each column that is drawn. Each vertical axis begins at zero. */
final class CurvePicture {
  private static final int MOST_LABELS = 6;

  private CurvePicture() {}

  static String of(Curve curve) {
    Chart chart = new Chart(250, 130, curve.columns().size());
    for (int column = 0; column < curve.columns().size(); column++) {
      if (curve.columns().get(column).isDrawn()) {
        panel(chart, curve, column);
      }
    }
    return chart.svg();
  }

  private static void panel(Chart chart, Curve curve, int column) {
    Curve.Column kind = curve.columns().get(column);
    List<Double> figures = curve.rows().stream().map(row -> row.figures().get(column)).toList();
    double top = Chart.roundUp(figures.stream().mapToDouble(Double::doubleValue).max().orElse(0));
    List<Chart.Tick> ticks = new ArrayList<>();
    List<Chart.Dot> dots = new ArrayList<>();
    for (int i = 0; i < figures.size(); i++) {
      double x = (i + 0.5) / figures.size();
      dots.add(new Chart.Dot(x, figures.get(i) / top, "", kind.text(figures.get(i))));
      if (i % Math.ceilDiv(figures.size(), MOST_LABELS) == 0) {
        ticks.add(new Chart.Tick(x, curve.rows().get(i).at()));
      }
    }
    List<Chart.Tick> halves =
        Stream.of(0.0, 0.5, 1.0)
            .map(share -> new Chart.Tick(share, kind.text(top * share)))
            .toList();
    chart.panel(
        new Chart.Axis(curve.variable(), ticks),
        new Chart.Axis(kind.title(), halves),
        List.of(dots));
  }
}
