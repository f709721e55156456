package dev.palisade.kv.etcd.kv;

import dev.palisade.proto.etcd.KeyValue;

/** Versions of keys, as etcd sends them. */
public final class EtcdPairs {
  private EtcdPairs() {}

  public static KeyValue of(dev.palisade.proto.kv.KeyValue pair) {
    return KeyValue.newBuilder()
        .setKey(pair.getKey())
        .setCreateRevision(pair.getCreateRevision())
        .setModRevision(pair.getModRevision())
        .setVersion(pair.getVersion())
        .setValue(pair.getValue())
        .setLease(pair.getLease())
        .build();
  }
}
