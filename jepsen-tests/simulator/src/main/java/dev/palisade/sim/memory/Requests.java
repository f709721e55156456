package dev.palisade.sim.memory;

import com.google.protobuf.ByteString;
import dev.palisade.kv.access.Proof;
import dev.palisade.proto.etcd.Compare;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.LeaseGrpc;
import dev.palisade.proto.etcd.LeaseLeasesRequest;
import dev.palisade.proto.etcd.LeaseTimeToLiveRequest;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.kv.ListLeasesRequest;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.sim.etcd.Messages;
import dev.palisade.sim.etcd.Rpc;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;

/** The calls of a crowd, and the data that they list. Not thread-safe. */
final class Requests {
  private static final long SECOND = 1_000_000_000L;
  private static final long DAY_MILLIS = 86_400_000;
  private static final int BATCH = 100;
  private static final long FIRST_LEASE = 1L << 60;
  private static final ByteString SMALL = Messages.bytes("s");
  private static final ByteString AFTER_SMALL = Messages.endOf("s");

  enum Kind {
    ETCD_PUT,
    NATIVE_PUT,
    NATIVE_BATCH,
    /** A transaction that only reads, with a large request. */
    ETCD_COMPARE,
    ETCD_LEASES,
    ETCD_KEYS_OF_LEASE,
    ETCD_RANGE,
    NATIVE_LEASES,
    NATIVE_RANGE;

    boolean isList() {
      return compareTo(ETCD_LEASES) >= 0;
    }
  }

  /**
   * One attempt.
   *
   * @param readsAfterNanos a native client reads nothing for this long
   * @param ended learns whether it has succeeded
   */
  record Attempt(SimNode node, long timeoutNanos, long readsAfterNanos, Consumer<Boolean> ended) {}

  private final World world;
  private final Rng rng;
  private final int valueBytes;
  private final int leases;

  /** All belong to the first lease. */
  private final int smallKeys;

  Requests(World world, Rng rng, boolean areListed) {
    this.world = world;
    this.rng = rng;
    valueBytes = rng.pick(List.of(2 << 10, 16 << 10, 65 << 10, 65 << 10, 150 << 10));
    leases = areListed ? rng.pick(List.of(300, 1_500, 4_000)) : BATCH;
    smallKeys = areListed ? rng.pick(List.of(100, 500, 1_000)) : BATCH;
  }

  int valueBytes() {
    return valueBytes;
  }

  /** Creates the leases and the small keys, in a cluster without faults. */
  void fill(SimNode leader, Runnable done) {
    IntFunction<Operation.Builder> grant =
        at -> {
          Operation.Builder operation = Operation.newBuilder();
          operation.getGrantLeaseBuilder().setLease(FIRST_LEASE + at).setTtlMillis(DAY_MILLIS);
          return operation;
        };
    IntFunction<Operation.Builder> put =
        at -> {
          Operation.Builder operation = Operation.newBuilder();
          operation.getPutBuilder().setKey(Messages.bytes("s" + at)).setLease(FIRST_LEASE);
          return operation;
        };
    fill(leader, 0, leases, grant, () -> fill(leader, 0, smallKeys, put, done));
  }

  private void fill(
      SimNode leader, int from, int count, IntFunction<Operation.Builder> each, Runnable done) {
    if (from == count) {
      done.run();
      return;
    }
    Consumer<Boolean> next =
        isOk -> {
          if (!isOk) {
            throw new Violation(
                Oracle.PROGRESS, "a healthy cluster refuses a batch of small writes");
          }
          fill(leader, from + BATCH, count, each, done);
        };
    batch(new Attempt(leader, 10 * SECOND, 0, next), true, BATCH, at -> each.apply(from + at));
  }

  void send(Kind kind, Attempt attempt) {
    switch (kind) {
      case ETCD_PUT ->
          etcd(
              attempt,
              KVGrpc.getPutMethod(),
              PutRequest.newBuilder().setKey(key()).setValue(value(valueBytes)).build(),
              _ -> {});
      case NATIVE_PUT -> batch(attempt, attempt.node().leads(), 1, _ -> put(valueBytes));
      case NATIVE_BATCH -> batch(attempt, false, 4, _ -> put(valueBytes / 4));
      case ETCD_COMPARE -> etcd(attempt, KVGrpc.getTxnMethod(), compare(), _ -> {});
      case ETCD_LEASES ->
          etcd(
              attempt,
              LeaseGrpc.getLeaseLeasesMethod(),
              LeaseLeasesRequest.getDefaultInstance(),
              expect(leases, all -> all.getLeasesCount()));
      case ETCD_KEYS_OF_LEASE ->
          etcd(
              attempt,
              LeaseGrpc.getLeaseTimeToLiveMethod(),
              LeaseTimeToLiveRequest.newBuilder().setID(FIRST_LEASE).setKeys(true).build(),
              expect(smallKeys, all -> all.getKeysCount()));
      case ETCD_RANGE ->
          etcd(
              attempt,
              KVGrpc.getRangeMethod(),
              RangeRequest.newBuilder().setKey(SMALL).setRangeEnd(AFTER_SMALL).build(),
              expect(smallKeys, all -> all.getKvsCount()));
      case NATIVE_LEASES ->
          batch(
              attempt,
              false,
              1,
              _ -> Operation.newBuilder().setListLeases(ListLeasesRequest.getDefaultInstance()));
      case NATIVE_RANGE -> batch(attempt, false, 1, _ -> range());
    }
  }

  private static <R> Consumer<R> expect(int stored, ToIntFunction<R> listed) {
    return answer -> {
      if (listed.applyAsInt(answer) != stored) {
        throw new Violation(
            Oracle.STATE_MODEL, "a list has " + listed.applyAsInt(answer) + " of " + stored);
      }
    };
  }

  private TxnRequest compare() {
    RangeRequest.Builder get =
        RangeRequest.newBuilder().setKey(SMALL).setSerializable(rng.chance(0.3));
    return TxnRequest.newBuilder()
        .addCompare(Messages.compare("s0", Compare.CompareTarget.VALUE).setValue(value(valueBytes)))
        .addFailure(RequestOp.newBuilder().setRequestRange(get))
        .build();
  }

  private static Operation.Builder range() {
    Operation.Builder operation = Operation.newBuilder();
    operation.getRangeBuilder().setKey(SMALL).setRangeEnd(AFTER_SMALL);
    return operation;
  }

  private Operation.Builder put(int bytes) {
    Operation.Builder operation = Operation.newBuilder();
    operation.getPutBuilder().setKey(key()).setValue(value(bytes));
    return operation;
  }

  private ByteString key() {
    return Messages.bytes("large/" + rng.below(16));
  }

  /** Each request has an array of its own, as if it came from a socket. */
  private static ByteString value(int bytes) {
    return ByteString.copyFrom(new byte[bytes]);
  }

  private void batch(
      Attempt attempt, boolean redirect, int count, IntFunction<Operation.Builder> each) {
    OperationBatch.Builder batch = OperationBatch.newBuilder().setRedirect(redirect);
    int timeoutMillis = (int) (attempt.timeoutNanos() / 1_000_000);
    for (int i = 0; i < count; i++) {
      batch.addOperations(each.apply(i).setId(i + 1).setTimeoutMillis(timeoutMillis));
    }
    new NativeCall(world, attempt.ended())
        .send(attempt.node(), batch.build(), attempt.timeoutNanos(), attempt.readsAfterNanos());
  }

  private <Q, R> void etcd(
      Attempt attempt, MethodDescriptor<Q, R> method, Q request, Consumer<R> answered) {
    Rpc<Q, R> call =
        new Rpc<>(
            world,
            attempt.node(),
            method,
            new Rpc.Headers(Proof.NOTHING, false, List.of(), attempt.timeoutNanos()),
            answered,
            status -> attempt.ended().accept(status.isOk()));
    call.send(request);
    call.halfClose();
  }

  @Override
  public String toString() {
    return "values of %d bytes, %d leases, %d small keys".formatted(valueBytes, leases, smallKeys);
  }
}
