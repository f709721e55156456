package dev.palisade.harness.internal.revision;

import dev.palisade.harness.verdict.Findings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A client that is told that it holds a lock or leads an election does so, until it releases it or
 * its lease ends. Everybody else is told the same leader.
 *
 * <p>The key of a call is the name of the lock. {@code lock} and {@code campaign} return the key
 * {@code owner}, and a revision {@code since} which it exists; the holder's later calls repeat
 * both. A {@code proclaim} can be told that it is {@code deposed}. {@code leader} and {@code
 * observe} return {@code pairs}.
 */
final class LockCheck {
  private final Timeline timeline;
  private final RevisionHistory history;
  private final Leases leases;
  private final Map<String, LockQueue> queues = new HashMap<>();

  /** The calls that may create or delete each key of a queue. */
  private final Map<String, List<Exchange>> callsByKey = new HashMap<>();

  LockCheck(Timeline timeline, RevisionHistory history, Leases leases) {
    this.timeline = timeline;
    this.history = history;
    this.leases = leases;
    for (Exchange call : timeline.calls("lock", "campaign", "unlock", "resign")) {
      callsByKey.computeIfAbsent(keyOf(call), _ -> new ArrayList<>()).add(call);
    }
  }

  private static String keyOf(Exchange call) {
    return call.call().key() + "/" + Long.toHexString(call.lease());
  }

  /** Whether a call may have made this change by joining a queue, giving up, or releasing. */
  boolean explains(Pair change) {
    return callsByKey.getOrDefault(change.key(), List.of()).stream()
        .anyMatch(call -> mayHaveMade(call, change));
  }

  private boolean mayHaveMade(Exchange call, Pair change) {
    long revision = change.modRevision();
    if (change.isDeletion()) {
      return (isRelease(call) || call.isUnknown()) && timeline.mayHaveMade(call, revision);
    }
    // A campaign can still put its value after the revision of its answer.
    return !isRelease(call)
        && change.lease() == call.lease()
        && change.value().equals(call.text("data"))
        && timeline.floor(call) < revision
        && revision <= timeline.ceiling(call);
  }

  private static boolean isRelease(Exchange call) {
    return call.is("unlock", "resign");
  }

  /** Returns how often a client was told that it holds. */
  long checkHolders(Findings findings) {
    long holders = 0;
    for (Exchange call : timeline.calls("lock", "campaign", "unlock", "resign", "proclaim")) {
      if (!isCovered(call) || !(call.isOk() || call.has("deposed"))) {
        continue;
      }
      Pair owner = history.get(call.text("owner"), call.number("since"));
      long deletedAt = owner == null ? 0 : queueOf(call).deletedAt(owner);
      List<Integer> proof = history.proof(deletedAt, call);
      if (call.is("lock", "campaign")) {
        holders++;
        String fault = owner == null ? "did not exist" : faultOfHolder(call, owner, deletedAt);
        if (fault != null) {
          findings.wrong(
              proof,
              "%s was told that it holds, but its key %s %s",
              call,
              call.text("owner"),
              fault);
        }
      } else if (isRelease(call) && deletedAt > call.revision()) {
        findings.wrong(proof, "%s was acknowledged, but left %s", call, owner);
      } else if (call.has("deposed") && deletedAt > timeline.ceiling(call)) {
        findings.wrong(proof, "%s was refused although its client led", call);
      }
    }
    findings.figure(
        "abandoned",
        timeline.calls("lock", "campaign").stream().filter(Exchange::isUnknown).count());
    return holders;
  }

  private @Nullable String faultOfHolder(Exchange call, Pair owner, long deletedAt) {
    if (!owner.key().equals(keyOf(call))) {
      return "belongs to another lease or lock";
    }
    long firstAt = queueOf(call).firstAt(owner);
    if (deletedAt <= timeline.floor(call)
        || (firstAt == LockQueue.NEVER && deletedAt <= timeline.ceiling(call))) {
      return "was deleted at revision %d, and was never the first during the call"
          .formatted(deletedAt);
    }
    // The answer to a campaign has the revision at which it joined.
    if (firstAt > (call.is("lock") ? call.revision() : timeline.ceiling(call))) {
      return "still waited behind another";
    }
    if (deletedAt == LockQueue.NEVER
        || isReleasedAt(call, deletedAt)
        || leases.mayHaveEndedAt(owner.lease(), deletedAt)) {
      return null;
    }
    return "was deleted at revision %d, with a live lease and without a release"
        .formatted(deletedAt);
  }

  private boolean isReleasedAt(Exchange holder, long revision) {
    return callsByKey.getOrDefault(keyOf(holder), List.of()).stream()
        .anyMatch(call -> isRelease(call) && timeline.mayHaveMade(call, revision));
  }

  /** Returns the number of answers to {@code leader} and {@code observe}. */
  long checkLeaders(Findings findings) {
    List<Exchange> calls =
        timeline.calls("leader", "observe").stream()
            .filter(call -> call.isOk() && isCovered(call))
            .toList();
    for (Exchange call : calls) {
      String fault = call.is("leader") ? faultOfLeader(call) : faultOfObservation(call);
      if (fault != null) {
        findings.wrong(history.proof(call.newestRevision(), call), "%s %s", call, fault);
      }
    }
    return calls.size();
  }

  private @Nullable String faultOfLeader(Exchange call) {
    if (call.pairs().isEmpty()) {
      return queueOf(call).wasFreeBetween(timeline.floor(call), timeline.ceiling(call))
          ? null
          : "found no leader, but there was one throughout";
    }
    List<Pair> expected = queueOf(call).holderAt(call.revision()).stream().toList();
    return call.pairs().equals(expected)
        ? null
        : "returned %s instead of %s".formatted(call.pairs(), expected);
  }

  private @Nullable String faultOfObservation(Exchange call) {
    LockQueue queue = queueOf(call);
    long revision = timeline.floor(call);
    for (Pair told : call.pairs()) {
      revision = Math.max(revision, Math.max(told.modRevision(), queue.firstAt(told)));
      if (revision > timeline.ceiling(call)
          || !queue.holderAt(revision).equals(Optional.of(told))) {
        return "named %s, which did not lead then".formatted(told);
      }
    }
    return null;
  }

  private boolean isCovered(Exchange call) {
    return timeline.ceiling(call) <= history.end();
  }

  private LockQueue queueOf(Exchange call) {
    return queues.computeIfAbsent(
        String.valueOf(call.call().key()), name -> new LockQueue(name, history));
  }
}
