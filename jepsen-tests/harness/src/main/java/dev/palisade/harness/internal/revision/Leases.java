package dev.palisade.harness.internal.revision;

import dev.palisade.harness.verdict.Findings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A lease lives as long as its client was promised, and its keys end with it.
 *
 * <p>{@code grant} and {@code renew} promise a {@code lease} for {@code ttl} seconds from when they
 * began. A call that the store refuses because the lease is gone has the field {@code ended}.
 */
final class Leases {
  private final Timeline timeline;
  private final RevisionHistory history;
  private final Map<Long, Long> promisedUntilNanos = new HashMap<>();
  private final Map<Long, List<Exchange>> revokes = new HashMap<>();
  private final Map<Long, Set<String>> keys = new HashMap<>();
  private final Map<Long, Long> lastPutRevision = new HashMap<>();

  Leases(Timeline timeline, RevisionHistory history) {
    this.timeline = timeline;
    this.history = history;
    for (Exchange promise : timeline.calls("grant", "renew")) {
      if (promise.isOk()) {
        long until =
            timeline.invokedNanos(promise) + TimeUnit.SECONDS.toNanos(promise.number("ttl"));
        promisedUntilNanos.merge(promise.lease(), until, Math::max);
      }
    }
    for (Exchange revoke : timeline.calls("revoke")) {
      if (revoke.isOk() || revoke.isUnknown()) {
        revokes.computeIfAbsent(revoke.lease(), _ -> new ArrayList<>()).add(revoke);
      }
    }
    for (Pair put : history.changes()) {
      keys.computeIfAbsent(put.lease(), _ -> new HashSet<>()).add(put.key());
      lastPutRevision.put(put.lease(), put.modRevision());
    }
  }

  /** Whether a revision can be the end of a lease. */
  boolean mayHaveEndedAt(long lease, long revision) {
    return lease != 0
        && hasNoKeysFrom(lease, revision)
        && (mayHaveExpired(lease, timeline.firstToSee(revision))
            || revokesOf(lease).anyMatch(revoke -> timeline.mayHaveMade(revoke, revision)));
  }

  private boolean mayHaveExpired(long lease, Exchange witness) {
    return timeline.completedNanos(witness) >= promisedUntilNanos.getOrDefault(lease, 0L);
  }

  private Stream<Exchange> revokesOf(long lease) {
    return revokes.getOrDefault(lease, List.of()).stream();
  }

  private boolean hasNoKeysFrom(long lease, long revision) {
    return lastPutRevision.getOrDefault(lease, 0L) <= revision
        && keys.getOrDefault(lease, Set.of()).stream()
            .flatMap(key -> Stream.ofNullable(history.get(key, revision)))
            .noneMatch(pair -> pair.lease() == lease);
  }

  /** Returns the number of leases. */
  long check(Findings findings) {
    Set<Long> granted = new HashSet<>();
    for (Exchange call : timeline.calls("grant", "renew", "revoke", "put", "proclaim")) {
      boolean isReused = call.is("grant") && call.isOk() && !granted.add(call.lease());
      String fault = isReused ? "got an id that was granted before" : faultOf(call);
      if (fault != null) {
        findings.wrong(List.of(call.line()), "%s with lease %x %s", call, call.lease(), fault);
      }
    }
    return granted.size();
  }

  private @Nullable String faultOf(Exchange call) {
    long lease = call.lease();
    if (call.has("ended")
        && !mayHaveExpired(lease, call)
        && revokesOf(lease).allMatch(revoke -> call.call().precedes(revoke.call()))) {
      return "was told that the lease had ended, before its time and without a revoke";
    }
    if (call.isOk()
        && revokesOf(lease)
            .anyMatch(revoke -> revoke.isOk() && revoke.call().precedes(call.call()))) {
      return "succeeded after the lease was revoked";
    }
    if (call.is("revoke")
        && call.isOk()
        && call.revision() <= history.end()
        && !hasNoKeysFrom(lease, call.revision())) {
      return "left a key of the lease";
    }
    return null;
  }
}
