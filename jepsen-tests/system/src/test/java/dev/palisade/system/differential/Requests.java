package dev.palisade.system.differential;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.palisade.proto.etcd.CompactionRequest;
import dev.palisade.proto.etcd.Compare;
import dev.palisade.proto.etcd.DeleteRangeRequest;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.proto.etcd.LeaseGrantRequest;
import dev.palisade.proto.etcd.LeaseKeepAliveRequest;
import dev.palisade.proto.etcd.LeaseLeasesRequest;
import dev.palisade.proto.etcd.LeaseRevokeRequest;
import dev.palisade.proto.etcd.LeaseTimeToLiveRequest;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.WatchCreateRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Draws requests, valid and invalid, close to what the store holds. */
final class Requests {
  static final ByteString ZERO = bytes("\0");

  /** None ends with the id of a lease: such a key is a lock's, and makes the revision jump. */
  private static final List<ByteString> KEYS =
      Stream.of("a", "a\0", "a/", "a/3", "a/4", "a0", "b", "b/3", "c", "\0", "\377", "\377\377")
          .limit(KnownDifferences.MOST_KEYS)
          .map(Requests::bytes)
          .toList();

  private static final List<ByteString> VALUES =
      Stream.of("", "1", "10", "2", "v", "\0", "\200\377").map(Requests::bytes).toList();
  private static final List<Long> LEASES = List.of(1L, 2L, 77L, -5L, 1L << 53, Long.MAX_VALUE);
  private static final long LONGEST_TTL_SECONDS = 9_000_000_000L;
  private static final int MOST_OPERATIONS = 128;

  private final RandomGenerator rng;
  private final EtcdHistory history;
  private final Queue<Message> planned = new ArrayDeque<>();

  Requests(RandomGenerator rng, EtcdHistory history) {
    this.rng = rng;
    this.history = history;
  }

  static ByteString bytes(String text) {
    return ByteString.copyFrom(text, StandardCharsets.ISO_8859_1);
  }

  /** A request of one of the {@link Rpc}s. */
  Message next() {
    Message request = planned.isEmpty() ? draw() : planned.remove();
    return KnownDifferences.avoids(request, history) ? next() : request;
  }

  private Message draw() {
    int kind = rng.nextInt(1_000);
    if (kind < 200) {
      return put();
    } else if (kind < 470) {
      return range();
    } else if (kind < 520) {
      return delete();
    } else if (kind < 850) {
      return txn(0);
    } else if (kind < 980) {
      return ofLeases();
    } else if (kind < 993) {
      return CompactionRequest.newBuilder().setRevision(revision()).setPhysical(oneIn(4)).build();
    }
    return kind < 999 ? longTxn() : largePut();
  }

  private PutRequest put() {
    PutRequest.Builder put = PutRequest.newBuilder().setKey(key()).setPrevKv(oneIn(2));
    put.setIgnoreValue(oneIn(12)).setIgnoreLease(oneIn(12));
    if (!put.getIgnoreValue() || oneIn(10)) {
      put.setValue(any(VALUES));
    }
    if (oneIn(put.getIgnoreLease() ? 10 : 4)) {
      put.setLease(any(LEASES));
    }
    return put.build();
  }

  /** The value is soon replaced, so that most answers stay small. */
  private PutRequest largePut() {
    ByteString key = any(KEYS);
    int size = any(List.of(70_000, 200_000, 1_048_577, 1_572_000, 1_573_000));
    planned.add(RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).build());
    planned.add(PutRequest.newBuilder().setKey(key).setPrevKv(true).build());
    return PutRequest.newBuilder().setKey(key).setValue(bytes("x".repeat(size))).build();
  }

  private RangeRequest range() {
    ByteString key = key();
    RangeRequest.Builder range = RangeRequest.newBuilder().setKey(key).setRangeEnd(end(key));
    range.setKeysOnly(oneIn(6)).setCountOnly(oneIn(10)).setSerializable(oneIn(4));
    range.setLimit(oneIn(3) ? any(List.of(1L, 1L, 2L, 3L, 5L, -1L, 1L << 32, Long.MAX_VALUE)) : 0);
    range.setRevision(oneIn(4) ? revision() : 0);
    if (oneIn(3)) {
      range.setSortOrderValue(rng.nextInt(3)).setSortTargetValue(rng.nextInt(5));
    }
    if (oneIn(4)) {
      range.setMinModRevision(bound()).setMaxModRevision(bound());
      range.setMinCreateRevision(bound()).setMaxCreateRevision(bound());
    }
    return range.build();
  }

  private long bound() {
    return oneIn(3) ? revision() : 0;
  }

  private DeleteRangeRequest delete() {
    ByteString key = key();
    return DeleteRangeRequest.newBuilder()
        .setKey(key)
        .setRangeEnd(oneIn(2) ? end(key) : ByteString.EMPTY)
        .setPrevKv(oneIn(2))
        .build();
  }

  private TxnRequest txn(int depth) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    boolean onlyReads = oneIn(6);
    Stream.generate(this::compare).limit(rng.nextInt(3)).forEach(txn::addCompare);
    Stream.generate(() -> operation(depth, onlyReads))
        .limit(rng.nextInt(depth == 0 ? 5 : 3))
        .forEach(txn::addSuccess);
    Stream.generate(() -> operation(depth, onlyReads))
        .limit(rng.nextInt(3))
        .forEach(txn::addFailure);
    return txn.build();
  }

  private RequestOp operation(int depth, boolean onlyReads) {
    RequestOp.Builder operation = RequestOp.newBuilder();
    int kind = rng.nextInt(200);
    if (kind < 25 && depth < 3) {
      operation.setRequestTxn(txn(depth + 1));
    } else if (kind < 90 || onlyReads) {
      operation.setRequestRange(range());
    } else if (kind < 175) {
      operation.setRequestPut(put());
    } else if (kind < 199) {
      operation.setRequestDeleteRange(delete());
    }
    return operation.build();
  }

  /** Has about as many operations as are allowed, of which a nested one takes a part. */
  private TxnRequest longTxn() {
    RequestOp get =
        RequestOp.newBuilder()
            .setRequestRange(RangeRequest.newBuilder().setKey(any(KEYS)).setKeysOnly(true))
            .build();
    int inner = oneIn(2) ? 0 : rng.nextInt(1, 100);
    int outer = MOST_OPERATIONS - inner + rng.nextInt(-1, 2);
    TxnRequest.Builder nested =
        TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(inner, get));
    return TxnRequest.newBuilder()
        .addAllSuccess(Collections.nCopies(outer - 1, get))
        .addSuccess(RequestOp.newBuilder().setRequestTxn(nested))
        .build();
  }

  private Compare compare() {
    ByteString key = key();
    Compare.Builder compare = Compare.newBuilder().setKey(key);
    compare.setRangeEnd(oneIn(4) ? end(key) : ByteString.EMPTY);
    compare.setResultValue(rng.nextInt(4)).setTargetValue(rng.nextInt(5));
    KeyValue near = history.newest(oneIn(5) ? any(KEYS) : key);
    long off = oneIn(3) ? rng.nextInt(-1, 2) : 0;
    // Now and then the operand is missing, or is that of another target.
    switch (oneIn(20) ? rng.nextInt(6) : compare.getTargetValue()) {
      case 0 -> compare.setVersion(near.getVersion() + off);
      case 1 -> compare.setCreateRevision(near.getCreateRevision() + off);
      case 2 -> compare.setModRevision(near.getModRevision() + off);
      case 3 -> compare.setValue(off == 0 ? near.getValue() : any(VALUES));
      case 4 -> compare.setLease(off == 0 ? near.getLease() : any(LEASES));
      default -> compare.clearTargetUnion();
    }
    return compare.build();
  }

  /** No lease ends by itself, because the two stores would not end it at the same revision. */
  private Message ofLeases() {
    long lease = oneIn(30) ? 0 : any(LEASES);
    return switch (rng.nextInt(10)) {
      case 0, 1, 2, 3 -> {
        long ttl = any(List.of(3_600L, 86_400L, LONGEST_TTL_SECONDS, LONGEST_TTL_SECONDS + 1));
        yield LeaseGrantRequest.newBuilder().setID(lease).setTTL(ttl).build();
      }
      case 4 -> LeaseRevokeRequest.newBuilder().setID(lease).build();
      case 5 -> LeaseKeepAliveRequest.newBuilder().setID(lease).build();
      case 6 -> LeaseLeasesRequest.getDefaultInstance();
      default -> LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(!oneIn(4)).build();
    };
  }

  /** A watch whose id the store chooses. */
  WatchCreateRequest.Builder watch() {
    ByteString key = key();
    WatchCreateRequest.Builder watch = WatchCreateRequest.newBuilder();
    watch.setKey(key).setRangeEnd(end(key)).setStartRevision(oneIn(3) ? 0 : revision());
    watch.setPrevKv(oneIn(2)).setProgressNotify(oneIn(5)).setFragment(oneIn(5));
    while (oneIn(4)) {
      watch.addFiltersValue(rng.nextInt(2));
    }
    return KnownDifferences.avoids(watch.build(), history) ? watch() : watch;
  }

  private ByteString key() {
    return oneIn(150) ? ByteString.EMPTY : any(KEYS);
  }

  /** One key, all from the key on, a prefix, or any other end, which may lie before the key. */
  private ByteString end(ByteString key) {
    return switch (rng.nextInt(8)) {
      case 0, 1 -> ByteString.EMPTY;
      case 2, 3 -> ZERO;
      case 4, 5 -> key.concat(bytes("\377"));
      case 6 -> bytes("d");
      default -> any(KEYS);
    };
  }

  /** Mostly one that can be read; otherwise one at the borders of the history, or beyond them. */
  private long revision() {
    long newest = history.revision();
    return switch (rng.nextInt(12)) {
      case 0, 1 -> history.compacted() + rng.nextInt(-1, 2);
      case 2 -> newest + rng.nextInt(3);
      case 3 -> any(List.of(-1L, 1L, newest, newest, Long.MAX_VALUE));
      default -> Math.max(Math.max(1, history.compacted()), newest - rng.nextInt(40));
    };
  }

  private boolean oneIn(int cases) {
    return rng.nextInt(cases) == 0;
  }

  private <T> T any(List<T> choices) {
    return choices.get(rng.nextInt(choices.size()));
  }
}
