package dev.palisade.kv.etcd.lock;

import com.google.protobuf.ByteString;
import dev.palisade.kv.etcd.call.EtcdCall;
import dev.palisade.kv.etcd.call.EtcdCaller;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.FenceKeys;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;

/** The errors of locks and elections. etcd gives them the code UNKNOWN; clients match the text. */
final class LockErrors {
  private LockErrors() {}

  /** Ends the call with the error of an operation. */
  static void fail(EtcdCall<?> call, Error error) {
    if (error.getCode() == ErrorCode.LEASE_ENDED) {
      call.fail(EtcdErrors.known(Status.UNKNOWN, "requested lease not found"));
    } else {
      call.fail(error);
    }
  }

  /** Why a write of this key, with the tokens of this caller, is invalid; null if it is valid. */
  static @Nullable StatusRuntimeException ofWrite(ByteString key, EtcdCaller caller) {
    try {
      FenceKeys.guardsOf(caller.fences());
    } catch (StatusRuntimeException malformed) {
      return malformed;
    }
    if (key.isEmpty()) {
      return EtcdErrors.known(Status.UNKNOWN, "key is not provided");
    }
    return FenceKeys.isFence(key) ? FenceKeys.misuse(key, "choose another name") : null;
  }

  /** The key of a candidate was deleted while it waited, usually with its lease. */
  static StatusRuntimeException expired() {
    return unknown("mutex: session is expired");
  }

  /** The lease may live. Only the client knows whether it still wants the lock. */
  static StatusRuntimeException lostPlace() {
    return EtcdErrors.own(
        Status.UNAVAILABLE,
        "the key that this call shared with another was deleted; repeat the call");
  }

  static StatusRuntimeException notLeader() {
    return unknown("election: not leader");
  }

  static StatusRuntimeException noLeader() {
    return unknown("election: no leader");
  }

  static StatusRuntimeException withoutLeaderKey() {
    return unknown("\"leader\" field must be provided");
  }

  private static StatusRuntimeException unknown(String text) {
    return Status.UNKNOWN.withDescription(text).asRuntimeException();
  }
}
