package dev.palisade.kv.etcd.kv;

import com.google.protobuf.ByteString;
import dev.palisade.proto.etcd.DeleteRangeRequest;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.proto.etcd.TxnRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The keys that a list of operations may write. etcd refuses a list that puts a key twice, or puts
 * and deletes it. It overlooks two cases, and programs may rely on that: a deletion without an end,
 * and a nested deletion that follows a nested put.
 */
final class WrittenKeys {
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private final TreeSet<ByteString> put = new TreeSet<>(ORDER);

  /** Ranges that do not overlap, from their first key to their exclusive end. */
  private final TreeMap<ByteString, ByteString> deleted = new TreeMap<>(ORDER);

  private boolean overlaps;

  private WrittenKeys(List<RequestOp> operations) {
    for (RequestOp operation : operations) {
      if (operation.hasRequestDeleteRange()) {
        DeleteRangeRequest delete = operation.getRequestDeleteRange();
        ByteString end = delete.getRangeEnd();
        delete(delete.getKey(), end.isEmpty() ? delete.getKey().concat(ZERO) : end);
      }
    }
    for (RequestOp operation : operations) {
      if (operation.hasRequestTxn()) {
        nest(operation.getRequestTxn());
      }
    }
    for (RequestOp operation : operations) {
      if (operation.hasRequestPut()) {
        put(operation.getRequestPut().getKey());
      }
    }
  }

  /** Whether etcd finds a duplicate key in this list. */
  static boolean overlap(List<RequestOp> operations) {
    boolean isLone = operations.size() == 1 && !operations.getFirst().hasRequestTxn();
    return !isLone && !operations.isEmpty() && new WrittenKeys(operations).overlaps;
  }

  /** Only one of the two lists runs, so they may write the same keys. */
  private void nest(TxnRequest txn) {
    WrittenKeys success = new WrittenKeys(txn.getSuccessList());
    WrittenKeys failure = new WrittenKeys(txn.getFailureList());
    overlaps |= success.overlaps || failure.overlaps;
    success.put.addAll(failure.put);
    success.put.forEach(this::put);
    success.deleted.forEach(this::delete);
    failure.deleted.forEach(this::delete);
  }

  private void put(ByteString key) {
    Map.Entry<ByteString, ByteString> before = deleted.floorEntry(key);
    overlaps |= !put.add(key) || (before != null && ORDER.compare(key, before.getValue()) < 0);
  }

  private void delete(ByteString from, ByteString toExclusive) {
    if (ORDER.compare(from, toExclusive) >= 0) {
      return;
    }
    ByteString first = from;
    ByteString end = toExclusive;
    for (var last = deleted.floorEntry(end);
        last != null && ORDER.compare(last.getValue(), first) >= 0;
        last = deleted.floorEntry(end)) {
      first = ORDER.compare(last.getKey(), first) < 0 ? last.getKey() : first;
      end = ORDER.compare(last.getValue(), end) > 0 ? last.getValue() : end;
      deleted.remove(last.getKey());
    }
    deleted.put(first, end);
  }
}
