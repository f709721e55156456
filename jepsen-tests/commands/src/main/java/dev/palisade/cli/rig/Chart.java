package dev.palisade.cli.rig;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Results as SVG: panels side by side, each with lines through dots. Not thread-safe. */
public final class Chart {
  private static final int LEFT = 64;
  private static final int RIGHT = 36;
  private static final int TOP = 32;
  private static final int BELOW = 44;
  private static final int LEGEND_HEIGHT = 50;

  /** Colours that most colour-blind people can distinguish (Okabe and Ito). */
  private static final List<String> COLOURS =
      List.of("#0072b2", "#56b4e9", "#d55e00", "#009e73", "#cc79a7", "#e69f00");

  /** A label at a share of its axis, from 0 to 1. */
  public record Tick(double share, String label) {}

  /** A title, and where the grid has its lines. */
  public record Axis(String title, List<Tick> ticks) {}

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
  private int width;
  private int height;

  /** The size of each panel, without its labels. */
  public Chart(int panelWidth, int panelHeight) {
    this.panelWidth = panelWidth;
    this.panelHeight = panelHeight;
    height = TOP + panelHeight + BELOW;
  }

  /** Adds a panel on the right. The first line of each panel has the same colour, and so on. */
  public void panel(Axis x, Axis y, List<List<Dot>> lines) {
    int left = width + LEFT;
    int bottom = TOP + panelHeight;
    width = left + panelWidth + RIGHT;
    text(left, TOP - 14, "start", y.title());
    text(left + panelWidth / 2.0, bottom + 36, "middle", x.title());
    for (Tick tick : x.ticks()) {
      double at = left + tick.share() * panelWidth;
      add("<path d=\"M%.1f %dv%d\" stroke=\"#dddddd\"/>", at, TOP, panelHeight);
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

  private void line(List<Dot> dots, int left, String colour) {
    List<String> points = new ArrayList<>();
    for (Dot dot : dots) {
      double x = left + dot.x() * panelWidth;
      double y = TOP + panelHeight - dot.y() * panelHeight;
      points.add(String.format(Locale.ROOT, "%.1f,%.1f", x, y));
      add(
          "<circle cx=\"%.1f\" cy=\"%.1f\" r=\"3\" fill=\"%s\"><title>%s</title></circle>",
          x, y, colour, escaped(dot.tooltip()));
      if (!dot.label().isEmpty()) {
        add(
            "<text x=\"%.1f\" y=\"%.1f\" font-size=\"10\" fill=\"%s\">%s</text>",
            x + 6, y - 6, colour, escaped(dot.label()));
      }
    }
    add("<polyline fill=\"none\" stroke=\"%s\" points=\"%s\"/>", colour, String.join(" ", points));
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
