package dev.palisade.kv.migration.rules;

import dev.palisade.proto.etcd.takeover.FormerMember;
import dev.palisade.proto.etcd.takeover.LogEnd;
import dev.palisade.proto.etcd.takeover.StateCopy;
import dev.palisade.proto.etcd.takeover.TakeoverReport;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The next step of a member that takes over. The member with the most up-to-date log converts it,
 * the others fetch its copy and compare it with their own data, all build their state, all bar etcd
 * from their folders, and then they found the cluster.
 *
 * <p>T1: a member holds no copy of a log that is less up-to-date than its own. T2: it decides only
 * when every member of the copy's log holds that copy, and has barred etcd. So that log would win
 * an election with all votes, and has every committed entry (Ongaro 2014, §3.6.1). T3: nobody bars
 * etcd before all have built their state, so etcd still starts after a refusal or a full disk. T4:
 * nobody bars etcd if the data of a member contradicts the copy.
 */
public final class TakeoverRules {
  public static final String NO_MEMBER =
      "etcd has removed this member, or it is a learner that never started; move its folder away, and add it again when the others serve";

  private static final Comparator<LogEnd> UP_TO_DATE =
      Comparator.comparingLong(LogEnd::getTerm).thenComparingLong(LogEnd::getIndex);

  public sealed interface Step {}

  /** These members do not answer. */
  public record Missing(List<FormerMember> members) implements Step {}

  /** Others are at work. */
  public record Wait(String forWhat) implements Step {}

  public record Refuse(String reason) implements Step {}

  /** Makes the copy from the member's own data. */
  public record Convert() implements Step {}

  /** Digests the member's own data, with its log applied up to this entry. */
  public record Digest(long upTo) implements Step {}

  public record Fetch(long member, StateCopy copy) implements Step {}

  /** Builds the node's state from the copy, digests it, and checks the room for writes. */
  public record Build() implements Step {}

  /** Bars etcd, and confirms that the member's log is as reported. */
  public record Bar() implements Step {}

  public record Decide() implements Step {}

  /** The last step. A member that has not barred etcd and decided does both before it votes. */
  public record Found() implements Step {}

  private TakeoverRules() {}

  /**
   * @param others reports of other members of the same cluster, of any age
   */
  public static Step next(TakeoverReport own, Collection<TakeoverReport> others) {
    if (!needsReports(own)) {
      return !own.hasCopy() ? new Convert() : own.getBuilding() ? new Build() : new Found();
    }
    long self = own.getLog().getMember();
    TreeMap<Long, TakeoverReport> heard = new TreeMap<>();
    others.forEach(each -> heard.put(each.getLog().getMember(), each));
    heard.put(self, own);
    TakeoverReport donor = donorAmong(heard.values());
    LogEnd best = donor.getDecided() ? donor.getCopy().getSource() : donor.getLog();
    List<FormerMember> missing =
        best.getMembersList().stream().filter(each -> !heard.containsKey(each.getId())).toList();
    if (!missing.isEmpty()) {
      return new Missing(missing);
    }
    List<TakeoverReport> members =
        best.getMembersList().stream()
            .map(each -> Objects.requireNonNull(heard.get(each.getId())))
            .toList();
    String objection = objection(own, best, members);
    if (objection != null) {
      return new Refuse(objection);
    }
    long shared = sharedEntry(own.getLog(), best);
    if (best.getMember() != self && !(own.hasOwn() && own.getOwn().getUpTo() == shared)) {
      return new Digest(shared);
    }
    if (!donor.getCopy().getSource().equals(best)) {
      return best.getMember() == self
          ? new Convert()
          : new Wait(nameOf(best) + " to convert etcd's data");
    }
    if (!own.getCopy().equals(donor.getCopy())) {
      return new Fetch(donor.getLog().getMember(), donor.getCopy());
    }
    if (own.getBuilding()) {
      return new Build();
    }
    return afterBuilding(own, members);
  }

  /** The log of a restored member has no write, and founders compare their fingerprints. */
  public static boolean needsReports(TakeoverReport own) {
    return !own.getLog().getRestored() && !own.getDecided();
  }

  private static Step afterBuilding(TakeoverReport own, List<TakeoverReport> members) {
    if (!members.stream().allMatch(each -> each.getCopy().equals(own.getCopy()))) {
      return new Wait("all members to fetch the converted data");
    }
    if (members.stream().anyMatch(TakeoverReport::getBuilding)) {
      return new Wait("all members to build their state"); // Keeps T3.
    }
    if (Divergence.among(members) instanceof String difference) {
      return new Refuse(difference); // Keeps T4.
    }
    if (!own.getBarred()) {
      return new Bar();
    }
    // Keeps T2.
    return members.stream().allMatch(TakeoverReport::getBarred)
        ? new Decide()
        : new Wait("all members to bar etcd from their folders");
  }

  /** One leader wrote all entries of a term. Of an earlier term, only committed ones are sure. */
  private static long sharedEntry(LogEnd own, LogEnd best) {
    return own.getTerm() == best.getTerm() ? own.getIndex() : own.getSampleIndex();
  }

  /** A decision stands, also if a removed member turns up with a later, uncommitted entry. */
  private static TakeoverReport donorAmong(Collection<TakeoverReport> reports) {
    return Collections.max(
        reports,
        Comparator.comparing(TakeoverReport::getDecided)
            .thenComparing(
                TakeoverReport::getLog, UP_TO_DATE.thenComparingLong(LogEnd::getMember)));
  }

  private static @Nullable String objection(
      TakeoverReport own, LogEnd best, List<TakeoverReport> members) {
    if (!members.contains(own)) {
      return NO_MEMBER;
    }
    for (TakeoverReport each : members) {
      if (each.getLog().getRestored()) {
        return nameOf(each.getLog())
            + " was restored from a snapshot, but etcd has run on this member, which may have later writes; to keep them, start etcd again where it ran, and save a new snapshot; then restore one snapshot on all members";
      }
    }
    // Keeps T1.
    return UP_TO_DATE.compare(own.getLog(), best) > 0
        ? "etcd has run here after the members had agreed on older data; stop all members, and restore one snapshot on all of them"
        : null;
  }

  /** The owner of a log, for messages. */
  public static String nameOf(LogEnd log) {
    return "member "
        + log.getMembersList().stream()
            .filter(each -> each.getId() == log.getMember() && !each.getName().isEmpty())
            .map(FormerMember::getName)
            .findFirst()
            .orElse(Long.toHexString(log.getMember()));
  }
}
