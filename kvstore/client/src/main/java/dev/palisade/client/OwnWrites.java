package dev.palisade.client;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnRequest;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * When this client has last written the keys whose values come with its locks. It keeps nothing for
 * other keys. Safe for many threads.
 */
final class OwnWrites {
  private static final ByteString TO_THE_END = ByteString.copyFrom(new byte[] {0});

  /** The writes of one key since the first of its users asked for them. */
  static final class OfKey {
    private final ByteString key;
    private volatile long revision;
    private int users;

    private OfKey(ByteString key) {
      this.key = key;
    }

    /** Whether a value as of this revision has all writes that have ended. */
    boolean areIn(long readRevision) {
      return revision <= readRevision;
    }
  }

  private final NavigableMap<ByteString, OfKey> byKey =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());
  private volatile boolean isEmpty = true;

  boolean isEmpty() {
    return isEmpty;
  }

  /** Notes the writes of this key until {@link #stop}. */
  synchronized OfKey track(ByteString key) {
    OfKey writes = byKey.computeIfAbsent(key, OfKey::new);
    writes.users++;
    isEmpty = false;
    return writes;
  }

  synchronized void stop(OfKey writes) {
    if (--writes.users == 0) {
      byKey.remove(writes.key, writes);
      isEmpty = byKey.isEmpty();
    }
  }

  /**
   * A mutation has ended, and was not refused.
   *
   * @param answer null if its outcome is unknown
   */
  synchronized void ended(Operation mutation, @Nullable Result answer) {
    if (mutation.hasPut()) {
      wrote(mutation.getPut().getKey(), ByteString.EMPTY, answer);
    } else if (mutation.hasDelete()) {
      wrote(mutation.getDelete().getKey(), mutation.getDelete().getRangeEnd(), answer);
    } else if (mutation.hasTxn()) {
      wrote(mutation.getTxn(), answer);
    }
  }

  private void wrote(TxnRequest txn, @Nullable Result answer) {
    for (TxnOperation step : TxnRequests.operationsOf(txn)) {
      if (step.hasPut()) {
        wrote(step.getPut().getKey(), ByteString.EMPTY, answer);
      } else if (step.hasDelete()) {
        wrote(step.getDelete().getKey(), step.getDelete().getRangeEnd(), answer);
      } else if (step.hasTxn()) {
        wrote(step.getTxn(), answer);
      }
    }
  }

  private void wrote(ByteString key, ByteString rangeEnd, @Nullable Result answer) {
    Map<ByteString, OfKey> written = keysIn(key, rangeEnd);
    long revision = answer == null ? Long.MAX_VALUE : revisionOf(answer);
    written.values().forEach(writes -> writes.revision = Math.max(writes.revision, revision));
    if (answer == null) {
      written.clear(); // Later locks track these keys again.
    }
  }

  private Map<ByteString, OfKey> keysIn(ByteString key, ByteString rangeEnd) {
    if (rangeEnd.isEmpty()) {
      return byKey.subMap(key, true, key, true);
    }
    if (rangeEnd.equals(TO_THE_END)) {
      return byKey.tailMap(key, true);
    }
    boolean hasKeys = ByteString.unsignedLexicographicalComparator().compare(key, rangeEnd) < 0;
    return byKey.subMap(key, hasKeys ? rangeEnd : key);
  }

  private static long revisionOf(Result answer) {
    return answer.hasPut()
        ? answer.getPut().getRevision()
        : answer.hasDelete() ? answer.getDelete().getRevision() : answer.getTxn().getRevision();
  }
}
