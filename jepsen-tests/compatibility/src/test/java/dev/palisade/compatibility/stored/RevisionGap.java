package dev.palisade.compatibility.stored;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Translates between recorded revisions and those of today's node, which leaves one gap: at its
 * start, or at the first token of a new store. The gap's end depends on the clock, so the first
 * answer that shows it tells where it is. All later revisions must be ahead by the same distance.
 */
final class RevisionGap {
  /** More revisions than any recording makes. */
  private static final long MAX_LATER_REVISIONS = 10_000;

  /** How {@link Answers} writes the revision at which a restored node continued. */
  private static final long RESTORED = -1;

  private static final Pattern NUMBER = Pattern.compile("-?\\b\\d{1,18}\\b");
  private static final Pattern ASKED_REVISION =
      Pattern.compile("(?<=revision: |revision\": \"|token: |number: |rev: |until |=)\\d{1,18}\\b");

  private final long startRevision;
  private boolean isFound;
  private long lastBefore;

  /** The revision of the gap itself. It changes no key, so it stands for {@link #lastBefore}. */
  private long end;

  /**
   * @param startRevision that of the node before the first question
   */
  RevisionGap(long startRevision) {
    this.startRevision = startRevision;
  }

  /** The recorded question, with today's revisions. */
  String forToday(String question) {
    return isFound && lastBefore != RESTORED
        ? shifted(question, ASKED_REVISION, lastBefore + 1, end + 1)
        : question;
  }

  /** Today's answer, with the revisions that it would have without the gap. */
  String closedIn(String answer, String recorded) {
    if (!isFound) {
      find(numbersIn(answer), numbersIn(recorded));
    }
    return isFound ? shifted(answer, NUMBER, end, lastBefore) : answer;
  }

  private void find(List<Long> today, List<Long> recorded) {
    for (int i = 0; i < Math.min(today.size(), recorded.size()); i++) {
      long now = today.get(i);
      long then = recorded.get(i);
      if (now != then) {
        long writes = now > startRevision ? 1 : 0;
        isFound = now >= then + MAX_LATER_REVISIONS;
        lastBefore = then - writes;
        end = now - writes;
        return;
      }
    }
  }

  private static List<Long> numbersIn(String text) {
    return NUMBER.matcher(text).results().map(MatchResult::group).map(Long::valueOf).toList();
  }

  private static String shifted(String text, Pattern numbers, long from, long to) {
    return numbers
        .matcher(text)
        .replaceAll(
            number -> {
              long distance = Long.parseLong(number.group()) - from;
              boolean isLater = distance >= 0 && distance < MAX_LATER_REVISIONS;
              return isLater ? Long.toString(to + distance) : number.group();
            });
  }
}
