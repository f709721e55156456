package dev.palisade.kv.history;

import com.github.difflib.DiffUtils;
import com.github.difflib.patch.AbstractDelta;
import com.github.difflib.patch.DeltaType;
import com.google.protobuf.ByteString;
import dev.palisade.kv.history.ValueLines.Line;
import java.util.ArrayList;
import java.util.List;

/**
 * How two values differ, in a few printable lines whatever their size and content.
 *
 * @param lines each begins with "- " if it was removed, "+ " if it was added, or two spaces if it
 *     stayed; a line "…" stands for some that are left out
 * @param isCut whether there may be more differences than these
 */
public record ValueDiff(List<String> lines, boolean isCut) {
  private static final int MOST_COMPARED_BYTES = 64 << 10;

  /** The time of a comparison grows with the square of this. */
  private static final int MOST_COMPARED_LINES = 1_000;

  private static final int MOST_LINES = 60;
  private static final int MOST_LINES_IN_A_ROW = 20;
  private static final int CONTEXT_LINES = 2;
  private static final int CONTEXT_BYTES = 40;
  private static final String GAP = "…";

  /** The start of a value whose predecessor is not known. */
  static ValueDiff alone(ByteString value) {
    ValueDiff added = between(ByteString.EMPTY, value);
    return new ValueDiff(
        added.lines.stream().map(line -> line.replaceFirst("^\\+", " ")).toList(), added.isCut);
  }

  static ValueDiff between(ByteString before, ByteString after) {
    if (before.equals(after)) {
      return new ValueDiff(List.of(), false);
    }
    if (Math.max(before.size(), after.size()) <= MOST_COMPARED_BYTES) {
      return compare(before, after, false);
    }
    int head = before.asReadOnlyByteBuffer().mismatch(after.asReadOnlyByteBuffer());
    int tail = 0;
    while (head + tail < Math.min(before.size(), after.size())
        && before.byteAt(before.size() - 1 - tail) == after.byteAt(after.size() - 1 - tail)) {
      tail++;
    }
    head = Math.max(0, head - CONTEXT_BYTES);
    tail = Math.max(0, tail - CONTEXT_BYTES);
    boolean isPartial = Math.max(before.size(), after.size()) - head - tail > MOST_COMPARED_BYTES;
    ValueDiff middle = compare(middle(before, head, tail), middle(after, head, tail), isPartial);
    List<String> lines = new ArrayList<>(middle.lines);
    if (head > 0 && !lines.getFirst().equals(GAP)) {
      lines.addFirst(GAP);
    }
    if (tail > 0) {
      addGap(lines);
    }
    return new ValueDiff(lines, middle.isCut);
  }

  private static ByteString middle(ByteString value, int headBytes, int tailBytes) {
    int end = Math.min(value.size() - tailBytes, headBytes + MOST_COMPARED_BYTES);
    return value.substring(characterStart(value, headBytes), characterStart(value, end));
  }

  /** Text that is cut there stays text. A character has at most three bytes after its first. */
  private static int characterStart(ByteString value, int at) {
    int start = at;
    while (start > Math.max(0, at - 3)
        && start < value.size()
        && ValueLines.continuesCharacter(value.byteAt(start))) {
      start--;
    }
    return start;
  }

  private static ValueDiff compare(ByteString before, ByteString after, boolean isPartial) {
    ValueLines form = ValueLines.suiting(before, after);
    List<Line> old = form.split(before);
    List<Line> made = form.split(after);
    int head = sparedLines(old, made);
    old = old.subList(head, old.size());
    made = made.subList(head, made.size());
    int tail = sparedLines(old.reversed(), made.reversed());
    boolean isCut = isPartial || Math.max(old.size(), made.size()) - tail > MOST_COMPARED_LINES;
    List<AbstractDelta<Line>> deltas =
        DiffUtils.diff(
                old.subList(0, Math.min(old.size() - tail, MOST_COMPARED_LINES)),
                made.subList(0, Math.min(made.size() - tail, MOST_COMPARED_LINES)),
                true)
            .getDeltas();
    // Where the comparison stops, lines seem to differ whose partners lie beyond it.
    boolean endsFalsely =
        isCut && deltas.size() > 2 && deltas.getLast().getType() != DeltaType.EQUAL;
    return show(form, endsFalsely ? deltas.subList(0, deltas.size() - 1) : deltas, isCut);
  }

  /**
   * How many equal lines at the start need no comparison. The context stays, and one for its gap.
   */
  private static int sparedLines(List<Line> one, List<Line> other) {
    int equal = 0;
    while (equal < Math.min(one.size(), other.size()) && one.get(equal).equals(other.get(equal))) {
      equal++;
    }
    return Math.max(0, equal - CONTEXT_LINES - 1);
  }

  private static ValueDiff show(
      ValueLines form, List<AbstractDelta<Line>> deltas, boolean isPartial) {
    List<String> lines = new ArrayList<>();
    boolean isCut = isPartial;
    for (int i = 0; i < deltas.size(); i++) {
      List<Line> old = deltas.get(i).getSource().getLines();
      List<Line> made = deltas.get(i).getTarget().getLines();
      if (deltas.get(i).getType() == DeltaType.EQUAL) {
        lines.addAll(
            ends(
                form,
                "  ",
                old,
                i == 0 ? 0 : CONTEXT_LINES,
                i == deltas.size() - 1 ? 0 : CONTEXT_LINES));
      } else if (lines.size() >= MOST_LINES) {
        addGap(lines);
        return new ValueDiff(lines, true);
      } else {
        lines.addAll(ends(form, "- ", old, MOST_LINES_IN_A_ROW, 0));
        lines.addAll(ends(form, "+ ", made, MOST_LINES_IN_A_ROW, 0));
        isCut |= Math.max(old.size(), made.size()) > MOST_LINES_IN_A_ROW;
        markLoneLineFeed(lines, form, old, made);
      }
    }
    return new ValueDiff(lines, isCut);
  }

  /** A line feed at the end is a common mistake, and would look like no difference. */
  private static void markLoneLineFeed(
      List<String> lines, ValueLines form, List<Line> old, List<Line> made) {
    if (form == ValueLines.BINARY || old.size() != 1 || made.size() != 1) {
      return;
    }
    ByteString feed = ByteString.copyFromUtf8("\n");
    boolean hadFeed = old.getFirst().bytes().endsWith(feed);
    if (hadFeed != made.getFirst().bytes().endsWith(feed)) {
      int at = lines.size() - (hadFeed ? 2 : 1);
      lines.set(at, lines.get(at) + "\\x0a");
    }
  }

  /** So many of the first and of the last lines, and a gap for the others. */
  private static List<String> ends(
      ValueLines form, String mark, List<Line> all, int first, int last) {
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      if (i < first || i >= all.size() - last) {
        lines.add(mark + form.show(all.get(i)));
      } else {
        addGap(lines);
      }
    }
    return lines;
  }

  private static void addGap(List<String> lines) {
    if (lines.isEmpty() || !lines.getLast().equals(GAP)) {
      lines.add(GAP);
    }
  }
}
