package dev.palisade.sim.etcd;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.Compare;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.TxnRequest;
import dev.palisade.sim.oracle.KeyState;
import dev.palisade.sim.world.Rng;
import java.util.List;

/** Random calls of the native API, on the keys and fences of etcd's clients. Not thread-safe. */
final class NativeUser {
  private final Workload workload;
  private final Rng rng;
  private final NativeClient client;

  NativeUser(Workload workload, String user) {
    this.workload = workload;
    rng = workload.rng();
    client = new NativeClient(workload, user);
  }

  void begin() {
    workload.repeat(200 * Workload.MILLI, this::act);
  }

  private void act() {
    String fence = rng.pick(Workload.FENCES);
    client.change(
        operation -> fill(operation, fence),
        result -> {
          if (result != null && result.hasGrant()) {
            workload.granted(fence, result.getGrant().getToken());
          }
        });
  }

  private void fill(Operation.Builder operation, String fence) {
    Guard token =
        Guard.newBuilder().setFence(fence).setToken(workload.tokenOf(fence).token()).build();
    List<Guard> guards = rng.chance(0.8) ? List.of(token) : List.of();
    ByteString key = Messages.bytes(workload.keyFor(fence));
    ByteString value = Messages.bytes(workload.newValue());
    KeyState.Pair stored = workload.history().newest().get(key.toStringUtf8());
    if (stored != null && stored.lease() != 0 && rng.chance(0.2)) {
      operation.getFencedRevokeBuilder().setLease(stored.lease()).addGuards(token);
      return;
    }
    switch (rng.below(10)) {
      case 0 -> operation.getGrantBuilder().setFence(fence).setHolderBytes(value);
      case 1 -> operation.getGrantBuilder().setFence(fence).setHolderBytes(value).setForce(true);
      case 2 -> operation.getReleaseBuilder().setGuard(token);
      case 3 -> operation.getDeleteBuilder().setKey(key).addAllGuards(guards);
      case 4, 5, 6 -> operation.setTxn(transaction(value).addAllGuards(guards));
      default -> operation.getPutBuilder().setKey(key).setValue(value).addAllGuards(guards);
    }
  }

  /** Writes below any prefix. If that of a lock, it compares one of the lock's keys. */
  private TxnRequest.Builder transaction(ByteString value) {
    String owner = rng.pick(Workload.OWNERS);
    TxnRequest.Builder txn = TxnRequest.newBuilder().setWhole(rng.chance(0.5));
    List<KeyState.Pair> ofLock = workload.history().newest().below(owner);
    if (!ofLock.isEmpty()) {
      KeyState.Pair pair = rng.pick(ofLock);
      txn.addComparesBuilder()
          .setKey(Messages.bytes(pair.key()))
          .setTarget(Compare.Target.CREATE_REVISION)
          .setOperator(Compare.Operator.EQUAL)
          .setNumber(pair.createRevision());
    }
    txn.addSuccessBuilder()
        .getPutBuilder()
        .setKey(Messages.bytes(workload.keyFor(owner)))
        .setValue(value);
    txn.addFailureBuilder().getDeleteBuilder().setKey(Messages.bytes(workload.keyFor(owner)));
    return txn;
  }
}
