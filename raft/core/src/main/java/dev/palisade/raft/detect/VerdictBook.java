package dev.palisade.raft.detect;

import dev.palisade.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Turns findings into verdicts. A finding must show in several of the last six windows, unless it
 * is urgent; a verdict ends when none of six windows shows it. So verdicts do not flicker. Not
 * thread-safe.
 */
final class VerdictBook {
  /** Three seconds. */
  private static final int WINDOWS = 6;

  private static final int ALL = (1 << WINDOWS) - 1;

  /**
   * A verdict that began or ended.
   *
   * @param holds whether it began
   */
  record Change(Verdict verdict, boolean holds) {}

  private record Key(Verdict.Kind kind, int node, int to) implements Comparable<Key> {
    static Key of(Finding finding) {
      NodeId to = finding.to();
      return new Key(finding.kind(), finding.node().value(), to == null ? 0 : to.value());
    }

    @Override
    public int compareTo(Key other) {
      int order = kind.compareTo(other.kind);
      order = order != 0 ? order : Integer.compare(node, other.node);
      return order != 0 ? order : Integer.compare(to, other.to);
    }
  }

  private static final class Case {
    /** The windows that showed it; the lowest bit is the newest. */
    int shown;

    boolean holds;
    Verdict verdict;

    Case(Verdict verdict) {
      this.verdict = verdict;
    }
  }

  private final TreeMap<Key, Case> cases = new TreeMap<>();

  /** The findings of the next window; returns what began or ended with it. */
  List<Change> next(List<Finding> findings, long nowNanos) {
    cases.values().forEach(each -> each.shown = each.shown << 1 & ALL);
    List<Change> changes = new ArrayList<>();
    for (Finding finding : findings) {
      Case known =
          cases.computeIfAbsent(Key.of(finding), _ -> new Case(verdict(finding, nowNanos)));
      known.shown |= 1;
      known.verdict = verdict(finding, known.holds ? known.verdict.sinceNanos() : nowNanos);
      boolean isProven = Integer.bitCount(known.shown) >= needed(finding);
      if (!known.holds && isProven) {
        known.holds = true;
        changes.add(new Change(known.verdict, true));
      }
    }
    cases
        .values()
        .removeIf(
            each -> {
              if (each.shown == 0 && each.holds) {
                changes.add(new Change(each.verdict, false));
              }
              return each.shown == 0;
            });
    return changes;
  }

  /** Those that hold now. */
  List<Verdict> verdicts() {
    return cases.values().stream().filter(each -> each.holds).map(each -> each.verdict).toList();
  }

  /** In how many windows a finding must show. */
  private static int needed(Finding finding) {
    return switch (finding.urgency()) {
      case USUAL -> needed(finding.kind());
      case EARLY -> needed(finding.kind()) - 1;
      case AT_ONCE -> 1;
    };
  }

  private static int needed(Verdict.Kind kind) {
    return switch (kind) {
      case DOWN -> 1;
      case NETWORK, LINK, PROCESS, WORK, CLOCK, CANARY -> 2;
      case DISK, APPLY -> 4;
      case REPLICATION -> WINDOWS; // Its usual causes show sooner, and explain it.
    };
  }

  private static Verdict verdict(Finding finding, long sinceNanos) {
    return new Verdict(
        finding.kind(),
        finding.node(),
        finding.to(),
        finding.evidence(),
        finding.observers(),
        sinceNanos);
  }
}
