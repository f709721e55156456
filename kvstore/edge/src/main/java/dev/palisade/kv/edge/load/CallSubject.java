package dev.palisade.kv.edge.load;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.wire.WireTxns;
import dev.palisade.proto.kv.Compare;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Operation.RequestCase;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnRequest;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What observers keep of a request while it is in flight; never a value.
 *
 * @param key its first key, or the name of a fence or a lock; may be empty
 * @param rangeEnd as in a request; empty for a single key
 * @param renewed the leases that it renews
 * @param guard the fence or the other key whose compare decides whether it writes; null for none
 */
public record CallSubject(
    RequestCase kind,
    ByteString key,
    ByteString rangeEnd,
    int requestBytes,
    List<Long> renewed,
    @Nullable Guard guard) {
  /** Observers keep so much of a key. */
  public static final int MOST_KEY_BYTES = 256;

  /** What a transaction compares before it writes. */
  public record Guard(ByteString name, boolean isFence) {}

  public static CallSubject of(Operation operation) {
    ByteString key = Subjects.of(operation);
    return new CallSubject(
        operation.getRequestCase(),
        key,
        rangeEndOf(operation),
        operation.getSerializedSize(),
        operation.hasRenewLeases() ? operation.getRenewLeases().getLeasesList() : List.of(),
        operation.hasTxn() ? guardOf(operation.getTxn(), key) : null);
  }

  /** A copy of the start of a key, which does not keep the rest of its request in memory. */
  public static ByteString shortened(ByteString key) {
    return ByteString.copyFrom(
        key.substring(0, Math.min(key.size(), MOST_KEY_BYTES)).toByteArray());
  }

  /** An operation's name for people. */
  public static String nameOf(RequestCase kind) {
    return kind.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  private static ByteString rangeEndOf(Operation operation) {
    if (operation.hasTxn()) {
      TxnOperation first = WireTxns.firstOperation(operation.getTxn());
      return first.hasRange() ? first.getRange().getRangeEnd() : first.getDelete().getRangeEnd();
    }
    return operation.hasRange()
        ? operation.getRange().getRangeEnd()
        : operation.getDelete().getRangeEnd();
  }

  /** With several compares, a failure does not say which one has failed. */
  private static @Nullable Guard guardOf(TxnRequest txn, ByteString key) {
    TxnOperation first = WireTxns.firstOperation(txn);
    if (txn.getComparesCount() != 1 || !(first.hasPut() || first.hasDelete())) {
      return null;
    }
    Compare compare = txn.getCompares(0);
    boolean isFence = compare.getTarget() == Compare.Target.TOKEN;
    return isFence || !compare.getKey().equals(key) ? new Guard(compare.getKey(), isFence) : null;
  }
}
