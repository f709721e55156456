package dev.palisade.raft.replica.compare;

import dev.palisade.raft.EntryId;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.spi.StateComparison;
import dev.palisade.raft.replica.spi.StateReport;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The leader's part in comparing states. Now and then it appends a mark, collects the hash of every
 * replica's state after it, and judges them once all have reported or the next mark is due.
 */
public final class ComparisonRounds {
  /** Replaces the hash of a member that has reported two. */
  private static final String DISPUTED = "";

  /** Reports that differ are judged this long after the leader's own, or half a round after it. */
  private static final long MOST_DOUBT_NANOS = 2_000_000_000;

  private final NodeId self;
  private final long everyNanos;

  /** The latest of each. */
  private final TreeMap<NodeId, StateReport> reports = new TreeMap<>();

  private boolean leads;
  private long dueNanos;

  /** The mark that is being compared; the leader's own report has arrived. */
  private @Nullable EntryId open;

  private long openedNanos;

  /** When differing reports count; ignored once they were judged. */
  private long doubtEndNanos = Long.MAX_VALUE;

  /**
   * Members that a verdict of this leader named, and that have not reported the right hash since.
   */
  private final TreeSet<NodeId> accused = new TreeSet<>();

  /** The last index when the last mark was proposed. */
  private long markedIndex;

  /**
   * @param everyNanos between two marks; {@link Long#MAX_VALUE} for never
   */
  public ComparisonRounds(NodeId self, long everyNanos) {
    this.self = self;
    this.everyNanos = everyNanos;
  }

  public void leads(boolean isLeader, long nowNanos) {
    if (isLeader != leads) {
      leads = isLeader;
      open = null;
      reports.clear();
      accused.clear();
      dueNanos = nowNanos + everyNanos;
    }
  }

  /** When there may be reports to judge or a round to begin, in monotonic nanoseconds. */
  public long deadlineNanos() {
    if (!leads || everyNanos == Long.MAX_VALUE) {
      return Long.MAX_VALUE;
    }
    return open == null ? dueNanos : Math.min(dueNanos, doubtEndNanos);
  }

  public boolean isDue(long nowNanos) {
    return leads && everyNanos < Long.MAX_VALUE && nowNanos - dueNanos >= 0;
  }

  /**
   * Begins the next round.
   *
   * @param lastIndex of the log
   * @return whether to append a mark, because entries were proposed since the last one
   */
  public boolean begin(long nowNanos, long lastIndex) {
    dueNanos = nowNanos + everyNanos;
    open = null;
    boolean isNews = lastIndex > markedIndex;
    markedIndex = isNews ? lastIndex + 1 : lastIndex;

    return isNews;
  }

  /**
   * A member reports its hash. If it reports two hashes for one entry, both are ignored: they
   * cannot both come from that member.
   */
  public void reported(NodeId by, StateReport report, long nowNanos) {
    if (!leads) {
      return;
    }
    StateReport before = reports.get(by);
    if (before == null || before.at().index() < report.at().index()) {
      reports.put(by, report);
      if (by.equals(self)) {
        open = report.at();
        openedNanos = nowNanos;
        doubtEndNanos = nowNanos + doubtNanos();
      }
    } else if (before.at().equals(report.at()) && !before.equals(report) && !by.equals(self)) {
      reports.put(by, new StateReport(report.at(), DISPUTED));
    }
  }

  /**
   * Returns the verdict and ends the comparison; null if there is none yet. If all have reported
   * and agree, the verdict comes at once. If they differ, it comes a little later: if somebody else
   * reported in a member's name, the member's own report reveals it.
   */
  public @Nullable StateComparison judge(Membership membership, long nowNanos) {
    EntryId at = open;
    if (at == null) {
      return null;
    }
    TreeMap<NodeId, String> hashes = new TreeMap<>();
    TreeSet<NodeId> reported = new TreeSet<>();
    reports.forEach(
        (node, report) -> {
          if (report.at().equals(at)) {
            reported.add(node);
            if (!report.hash().equals(DISPUTED)) {
              hashes.put(node, report.hash());
            }
          }
        });
    boolean agree =
        hashes.size() == reported.size() && hashes.values().stream().distinct().count() == 1;
    boolean isTime = agree || nowNanos - openedNanos >= doubtNanos();
    if (nowNanos - doubtEndNanos >= 0) {
      doubtEndNanos = Long.MAX_VALUE; // Later reports are judged when they arrive.
    }
    if (!isDue(nowNanos) && !(isTime && reported.containsAll(membership.members()))) {
      return null;
    }
    open = null;
    StateComparison judged = StateComparison.of(at, membership, hashes);
    accused.removeAll(judged.equal());
    accused.removeIf(node -> !membership.isMember(node));
    return judged;
  }

  /**
   * Whether to tell the replicas that differ, which may then drop their states. Their number,
   * together with those told earlier that have not recovered, must always leave a majority.
   */
  public boolean mayAccuse(StateComparison judged, Membership membership) {
    if (judged.right() == null || judged.different().isEmpty()) {
      return false;
    }
    TreeSet<NodeId> all = new TreeSet<>(accused);
    all.addAll(judged.different());
    if (!StateComparison.isMinority(membership, all)) {
      return false;
    }
    accused.addAll(all);
    return true;
  }

  private long doubtNanos() {
    return Math.min(everyNanos / 2, MOST_DOUBT_NANOS);
  }
}
