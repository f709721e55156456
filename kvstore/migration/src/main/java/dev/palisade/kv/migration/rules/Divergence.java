package dev.palisade.kv.migration.rules;

import dev.palisade.proto.etcd.takeover.DataDigest;
import dev.palisade.proto.etcd.takeover.LogEnd;
import dev.palisade.proto.etcd.takeover.TakeoverReport;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the members whose own data contradicts the copy, and which side a majority is on. The data
 * of a member that lags must be the copy's past.
 */
final class Divergence {
  private Divergence() {}

  /**
   * The reason for a refusal, with its steps; null if no member differs.
   *
   * @param members all of them, with the same copy
   */
  static @Nullable String among(List<TakeoverReport> members) {
    List<TakeoverReport> differing =
        members.stream().filter(each -> differenceOf(each) != null).toList();
    if (differing.isEmpty()) {
      return null;
    }
    String facts = differing.stream().map(Divergence::describe).collect(Collectors.joining("; "));
    List<LogEnd> odd = outvoted(members, differing);
    if (odd.isEmpty()) {
      return "etcd's members have different data, and no majority shows which is right: "
          + facts
          + ". Go back to etcd, let all members catch up, and compare them with 'etcdctl endpoint hashkv --cluster'. Run 'etcdctl member remove ID' for each wrong one, and move again";
    }
    return "the data of %s differs from that of the majority: %s. Go back to etcd, run %s, and move again without it; afterwards add it with an empty folder"
        .formatted(
            odd.stream().map(TakeoverRules::nameOf).collect(Collectors.joining(" and ")),
            facts,
            odd.stream()
                .map(each -> "'etcdctl member remove %x'".formatted(each.getMember()))
                .collect(Collectors.joining(" and ")));
  }

  /** The operator removes these, so a member that lags does not vote. */
  private static List<LogEnd> outvoted(
      List<TakeoverReport> members, List<TakeoverReport> differing) {
    List<TakeoverReport> current =
        members.stream()
            .filter(each -> each.hasCopyDigest() && reaches(each, each.getCopy().getLastRequest()))
            .toList();
    long forCopy = 1 + current.stream().filter(each -> !differing.contains(each)).count();
    if (2 * forCopy > members.size()) {
      return differing.stream().map(TakeoverReport::getLog).toList();
    }
    boolean hasOtherMajority =
        current.stream()
            .collect(
                Collectors.groupingBy(each -> each.getOwn().getDigest(), Collectors.counting()))
            .values()
            .stream()
            .anyMatch(count -> 2 * count > members.size());
    return hasOtherMajority ? List.of(members.getFirst().getCopy().getSource()) : List.of();
  }

  private static String describe(TakeoverReport member) {
    return "at entry %d, %s and %s have %s"
        .formatted(
            member.getOwn().getEntry(),
            TakeoverRules.nameOf(member.getCopy().getSource()),
            TakeoverRules.nameOf(member.getLog()),
            differenceOf(member));
  }

  private static @Nullable String differenceOf(TakeoverReport member) {
    if (!member.hasCopyDigest()) {
      return null;
    }
    DataDigest own = member.getOwn().getDigest();
    DataDigest copy = member.getCopyDigest();
    boolean isCurrent = reaches(member, member.getCopy().getLastRequest());
    if (own.getRevision() > copy.getRevision()
        || (isCurrent && own.getRevision() < copy.getRevision())) {
      return "the revisions %d and %d".formatted(copy.getRevision(), own.getRevision());
    }
    if (!copy.getKeysHash().isEmpty() && !copy.getKeysHash().equals(own.getKeysHash())) {
      return own.getKeys() == copy.getKeys()
          ? "different keys or values"
          : "%d and %d keys".formatted(copy.getKeys(), own.getKeys());
    }
    return reaches(member, member.getCopy().getLastKeylessRequest())
            && !own.getKeylessHash().equals(copy.getKeylessHash())
        ? "different leases, users or roles"
        : null;
  }

  private static boolean reaches(TakeoverReport member, long entry) {
    return member.getOwn().getEntry()
        >= (entry == 0 ? member.getCopy().getSource().getIndex() : entry);
  }
}
