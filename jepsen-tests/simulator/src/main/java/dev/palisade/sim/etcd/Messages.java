package dev.palisade.sim.etcd;

import com.google.protobuf.ByteString;
import dev.palisade.proto.etcd.Compare;
import dev.palisade.proto.etcd.DeleteRangeRequest;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.sim.oracle.KeyState;

/** Builds and reads the messages of etcd's API. */
public final class Messages {
  private Messages() {}

  public static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  /** The end of the range of keys with this prefix. */
  public static ByteString endOf(String prefix) {
    return bytes(prefix + "~");
  }

  static Compare created(String key, long revision) {
    return compare(key, Compare.CompareTarget.CREATE).setCreateRevision(revision).build();
  }

  static Compare modified(String key, long revision) {
    return compare(key, Compare.CompareTarget.MOD).setModRevision(revision).build();
  }

  public static Compare.Builder compare(String key, Compare.CompareTarget target) {
    return Compare.newBuilder().setKey(bytes(key)).setTarget(target);
  }

  public static RequestOp put(String key, String value, long lease) {
    return RequestOp.newBuilder()
        .setRequestPut(
            PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).setLease(lease))
        .build();
  }

  static RequestOp delete(String key) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(bytes(key)))
        .build();
  }

  static RequestOp get(String key) {
    return RequestOp.newBuilder()
        .setRequestRange(RangeRequest.newBuilder().setKey(bytes(key)))
        .build();
  }

  static KeyState.Pair pairOf(KeyValue kv) {
    return new KeyState.Pair(
        kv.getKey().toStringUtf8(),
        kv.getValue().toStringUtf8(),
        kv.getCreateRevision(),
        kv.getModRevision(),
        kv.getLease());
  }
}
