package dev.palisade.kv.state.auth;

import dev.palisade.kv.access.Interval;
import dev.palisade.kv.access.Rights;
import dev.palisade.kv.access.Verb;
import java.util.List;

/** One thing that a caller must be allowed to do, or must own, for an operation. */
public sealed interface Need {
  /** A verb on all keys of a range. */
  record OfKeys(Verb verb, Interval keys) implements Need {}

  /** A verb on all fences with these names. */
  record OfFences(Verb verb, Interval names) implements Need {}

  /** A verb that concerns neither keys nor fences. */
  record OfCluster(Verb verb) implements Need {}

  /** To renew a lease, read it, attach something to it, or end it with all that is attached. */
  record UseOfLease(long lease) implements Need {}

  /** To renew a lease or attach something to it, which may need rights to its keys. */
  record HoldOfLease(long lease) implements Need {}

  /** To end a lease without an owner, which deletes these keys and releases these locks. */
  record EndOfLease(long lease, Iterable<byte[]> keys, List<String> locks) implements Need {}

  /** To use a session, which has answers for its owner. */
  record UseOfSession(long session) implements Need {}

  /** Only the leader itself does this. */
  record LeaderOnly() implements Need {}

  /** A verb on one fence. */
  static Need ofFence(Verb verb, String name) {
    return new OfFences(verb, Interval.of(Rights.nameBytes(name)));
  }
}
