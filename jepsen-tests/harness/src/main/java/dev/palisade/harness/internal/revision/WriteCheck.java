package dev.palisade.harness.internal.revision;

import dev.palisade.harness.verdict.Findings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The answer to each write agrees with the history, and each change in the history has a cause.
 *
 * <p>A write changes its {@code target} to the unique {@code data}, or deletes it. {@code put} and
 * {@code delete} compare the target's mod revision with {@code expected}, and otherwise read it as
 * {@code pairs}. {@code write} and {@code proclaim} compare that the key {@code owner} has existed
 * {@code since} a revision. A write whose compare does not hold fails with a revision.
 */
final class WriteCheck {
  private final Timeline timeline;
  private final RevisionHistory history;
  private final Leases leases;
  private final LockCheck locks;
  private final List<Exchange> writes;

  /** The writes that no change has been attributed to yet, by what they would do. */
  private final Map<Effect, List<Exchange>> unused = new HashMap<>();

  private sealed interface Effect {}

  private record Put(String key, String value, long lease) implements Effect {}

  private record Deletion(String key, long ofModRevision) implements Effect {}

  WriteCheck(Timeline timeline, RevisionHistory history, Leases leases, LockCheck locks) {
    this.timeline = timeline;
    this.history = history;
    this.leases = leases;
    this.locks = locks;
    writes = timeline.calls("put", "delete", "write", "proclaim");
    writes.forEach(
        write -> unused.computeIfAbsent(effectOf(write), _ -> new ArrayList<>()).add(write));
  }

  /** Returns the number of changes. Call it once. */
  long check(Findings findings) {
    Set<Long> written = new HashSet<>();
    for (Exchange write : writes) {
      long revision = write.revision();
      if (write.has("revision") && revision <= history.end()) {
        String fault =
            write.isOk() && !written.add(revision)
                ? "shares its revision with another write"
                : faultOf(write, revision);
        if (fault != null) {
          findings.wrong(
              history.proof(revision, write), "%s at revision %d %s", write, revision, fault);
        }
      }
    }
    List<Pair> changes = history.changes();
    for (Pair change : changes) {
      Pair previous = history.previous(change);
      if (!follows(change, previous)) {
        findings.wrong(
            history.proof(change.modRevision()),
            "%s cannot follow %s",
            change,
            previous == null ? "an absent key" : previous);
      } else if (!takeCause(change, previous)) {
        findings.wrong(
            history.proof(change.modRevision()),
            "no call and no end of a lease explains %s",
            change);
      }
    }
    return changes.size();
  }

  private @Nullable String faultOf(Exchange write, long revision) {
    if (write.isOk()) {
      List<Pair> changes = history.changes(revision - 1, revision);
      if (!compareHolds(write, revision - 1)) {
        return "succeeded although its compare did not hold";
      }
      return changes.size() == 1 && effectOf(changes.getFirst()).equals(effectOf(write))
          ? null
          : "was acknowledged, but that revision has " + changes;
    }
    if (compareHolds(write, revision)) {
      return "failed although its compare held";
    }
    Pair target = history.get(write.text("target"), revision);
    List<Pair> current = target == null ? List.of() : List.of(target);
    return write.pairs().equals(current)
        ? null
        : "read %s instead of %s".formatted(write.pairs(), current);
  }

  private boolean compareHolds(Exchange write, long revision) {
    if (write.has("owner")) {
      Pair owner = history.get(write.text("owner"), revision);
      return owner != null && owner.createRevision() <= write.number("since");
    }
    return modRevision(history.get(write.text("target"), revision)) == write.number("expected");
  }

  private static boolean follows(Pair change, @Nullable Pair previous) {
    if (previous == null) {
      return change.version() == 1 && change.createRevision() == change.modRevision();
    }
    return change.isDeletion()
        || (change.version() == previous.version() + 1
            && change.createRevision() == previous.createRevision());
  }

  /** Whether the change has a cause. A write is the cause of at most one change. */
  private boolean takeCause(Pair change, @Nullable Pair previous) {
    long revision = change.modRevision();
    List<Exchange> candidates = unused.get(effectOf(change));
    if (candidates != null && candidates.removeIf(write -> mayHaveMade(write, revision))) {
      return true;
    }
    return change.key().equals(RevisionChecks.END_KEY)
        || locks.explains(change)
        || (change.isDeletion()
            && previous != null
            && leases.mayHaveEndedAt(previous.lease(), revision));
  }

  private boolean mayHaveMade(Exchange write, long revision) {
    return write.isOk()
        ? write.revision() == revision
        : timeline.mayHaveMade(write, revision) && compareHolds(write, revision - 1);
  }

  private static Effect effectOf(Exchange write) {
    return write.is("delete")
        ? new Deletion(write.text("target"), write.number("expected"))
        : new Put(write.text("target"), write.text("data"), write.lease());
  }

  private Effect effectOf(Pair change) {
    return change.isDeletion()
        ? new Deletion(change.key(), modRevision(history.previous(change)))
        : new Put(change.key(), change.value(), change.lease());
  }

  private static long modRevision(@Nullable Pair pair) {
    return pair == null ? 0 : pair.modRevision();
  }
}
