package dev.palisade.kv.etcd.lock;

import com.google.protobuf.ByteString;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.etcd.lock.KeyQueue.Place;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.TxnResponse;
import java.util.function.Consumer;

/**
 * Removes the key of a candidate whose call has ended without the lock. It may run long after that,
 * at a node that hung, so the transaction itself decides whether the key may go.
 */
record CleanUp(WaitingCall<?> call, KeyQueue queue) {
  /** Runs the deletion of a key that this call has put, even if its caller has lost its rights. */
  void remove(ByteString key, Operation deletion) {
    Proof ofKey = new Proof.WaiterKey(key.toByteArray());
    run(deletion, call.caller().proof(), _ -> {}, () -> run(deletion, ofKey, _ -> {}, () -> {}));
  }

  /** For a call that does not know what it has put. It joins the key like any other, and leaves. */
  void findAndRemove(ByteString key) {
    Proof proof = call.caller().proof();
    run(
        KeyQueue.get(key),
        proof,
        found -> {
          if (found.getResults(0).getGet().hasKv()) {
            Place place = Place.of(found.getResults(0).getGet().getKv());
            run(
                queue.share(place, null),
                proof,
                shared -> remove(key, queue.leaveIfWaiting(place, shared.getRevision())),
                () -> {});
          }
        },
        () -> {});
  }

  /** The caller's tokens may have ended, so it shows them only if a fence protects the key. */
  private void run(Operation operation, Proof proof, Consumer<TxnResponse> then, Runnable denied) {
    call.attempt(
        operation,
        proof,
        result -> {
          ErrorCode code = result.getError().getCode();
          if (!result.hasError()) {
            then.accept(result.getTxn());
          } else if (code == ErrorCode.UNKNOWN_CALLER || code == ErrorCode.NOT_ALLOWED) {
            denied.run();
          } else if (code == ErrorCode.UNGUARDED
              && operation.getTxn().getGuardsCount() < call.caller().fences().size()) {
            run(KeyQueue.withTokens(operation, call.caller()).build(), proof, then, denied);
          } else if (WaitingCall.isTemporary(result.getError())) {
            call.afterPause(() -> run(operation, proof, then, denied));
          }
        });
  }
}
