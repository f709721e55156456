package dev.palisade.cli.rig;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Results as SVG: rows of panels, each with lines through dots or with bars. Not thread-safe. */
public final class Chart {
  private static final int LEFT = 64;
  private static final int RIGHT = 36;
  private static final int TOP = 32;
  private static final int BELOW = 44;
  private static final int BELOW_BARS = 4;
  private static final int LEGEND_HEIGHT = 50;

  /** Colours that most colour-blind people can distinguish (Okabe and Ito). */
  private static final List<String> COLOURS =
      List.of("#0072b2", "#d55e00", "#009e73", "#cc79a7", "#56b4e9", "#e69f00");

  /** A label at a share of its axis, from 0 to 1. */
  public record Tick(double share, String label) {}

  /** A title, and where the grid has its lines. */
  public record Axis(String title, List<Tick> ticks) {}

  /** One result as a length from zero, with a label behind it. */
  public record Bar(double value, String label) {}

  /**
   * One result, at shares of the two axes.
   *
   * @param label stands next to it; may be empty
   * @param tooltip appears under the pointer
   */
  public record Dot(double x, double y, String label, String tooltip) {}

  private final int panelWidth;
  private final int panelHeight;
  private final StringBuilder svg = new StringBuilder();
  private final int panelsInARow;
  private int panels;
  private int panelLeft;
  private int panelTop;
  private int width;
  private int height;

  /** The size of each panel, without its labels, and how many stand side by side. */
  public Chart(int panelWidth, int panelHeight, int panelsInARow) {
    this.panelWidth = panelWidth;
    this.panelHeight = panelHeight;
    this.panelsInARow = panelsInARow;
  }

  /** The end of an axis from zero: an even multiple of a power of ten, so its half is round too. */
  public static double roundUp(double most) {
    double step = most > 0 ? 2 * Math.pow(10, Math.floor(Math.log10(most / 2))) : 2;
    return Math.max(1, Math.ceil(most / step)) * step;
  }

  /** Adds a panel of bars, which have the colours of the lines. */
  public void bars(String title, List<Bar> bars) {
    beginPanel(title, BELOW_BARS);
    double most = bars.stream().mapToDouble(Bar::value).max().orElse(0);
    for (int i = 0; i < bars.size(); i++) {
      double step = (double) panelHeight / bars.size();
      double y = panelTop - 6 + i * step;
      double length = most > 0 ? bars.get(i).value() / most * (panelWidth - RIGHT) : 0;
      add(
          "<rect x=\"%d\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\" fill=\"%s\"/>",
          panelLeft, y, length, step - 2, colour(i));
      text(panelLeft + length + 6, y + step / 2 + 3, "start", bars.get(i).label());
    }
  }

  /** Adds a panel of lines. The first line of each panel has the same colour, and so on. */
  public void panel(Axis x, Axis y, List<List<Dot>> lines) {
    beginPanel(y.title(), BELOW);
    int left = panelLeft;
    int bottom = panelTop + panelHeight;
    text(left + panelWidth / 2.0, bottom + 36, "middle", x.title());
    for (Tick tick : x.ticks()) {
      double at = left + tick.share() * panelWidth;
      add("<path d=\"M%.1f %dv%d\" stroke=\"#dddddd\"/>", at, panelTop, panelHeight);
      text(at, bottom + 17, "middle", tick.label());
    }
    for (Tick tick : y.ticks()) {
      double at = bottom - tick.share() * panelHeight;
      add("<path d=\"M%d %.1fh%d\" stroke=\"#dddddd\"/>", left, at, panelWidth);
      text(left - 8, at + 4, "end", tick.label());
    }
    for (int i = 0; i < lines.size(); i++) {
      line(lines.get(i), left, colour(i));
    }
  }

  /** Names the lines below the panels, and adds a note. */
  public void legend(List<String> names, String note) {
    int left = LEFT;
    for (int i = 0; i < names.size(); i++) {
      add(
          "<rect x=\"%d\" y=\"%d\" width=\"14\" height=\"4\" fill=\"%s\"/>",
          left, height + 12, colour(i));
      text(left + 20, height + 18, "start", names.get(i));
      left += 50 + 7 * names.get(i).length();
    }
    text(LEFT, height + 38, "start", note);
    height += LEGEND_HEIGHT;
  }

  /** The whole picture. */
  public String svg() {
    return String.format(
        Locale.ROOT,
        """
        <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" font-family="sans-serif" \
        font-size="12">
        <rect width="100%%" height="100%%" fill="white"/>
        %s</svg>
        """,
        width,
        height,
        svg);
  }

  private void beginPanel(String title, int below) {
    int column = panels++ % panelsInARow;
    if (column == 0) {
      panelTop = height + TOP;
    }
    panelLeft = column * (LEFT + panelWidth + RIGHT) + LEFT;
    width = Math.max(width, panelLeft + panelWidth + RIGHT);
    height = Math.max(height, panelTop + panelHeight + below);
    text(panelLeft, panelTop - 14, "start", title);
  }

  private void line(List<Dot> dots, int left, String colour) {
    List<String> points = new ArrayList<>();
    for (Dot dot : dots) {
      double x = left + dot.x() * panelWidth;
      double y = panelTop + panelHeight - dot.y() * panelHeight;
      points.add(String.format(Locale.ROOT, "%.1f,%.1f", x, y));
      add(
          "<circle cx=\"%.1f\" cy=\"%.1f\" r=\"3\" fill=\"%s\"><title>%s</title></circle>",
          x, y, colour, escaped(dot.tooltip()));
      if (!dot.label().isEmpty()) {
        add(
            "<text x=\"%.1f\" y=\"%.1f\" text-anchor=\"end\" fill=\"%s\">%s</text>",
            x - 2, y - 7, colour, escaped(dot.label()));
      }
    }
    add(
        "<polyline fill=\"none\" stroke-width=\"2\" stroke=\"%s\" points=\"%s\"/>",
        colour, String.join(" ", points));
  }

  private void text(double x, double y, String anchor, String words) {
    add("<text x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\">%s</text>", x, y, anchor, escaped(words));
  }

  private void add(String element, Object... values) {
    svg.append(String.format(Locale.ROOT, element, values)).append('\n');
  }

  private static String colour(int line) {
    return COLOURS.get(line % COLOURS.size());
  }

  private static String escaped(String words) {
    return words.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
  }
}
