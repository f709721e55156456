package dev.palisade.kv.etcd.kv;

import dev.palisade.kv.edge.wire.WireValues;
import dev.palisade.kv.state.command.Outcome;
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

  /** It shares the arrays of the pair. */
  static KeyValue ofStored(Outcome.KeyValue pair) {
    return KeyValue.newBuilder()
        .setKey(WireValues.bytes(pair.key()))
        .setCreateRevision(pair.createRevision())
        .setModRevision(pair.modRevision())
        .setVersion(pair.version())
        .setValue(WireValues.bytes(pair.value()))
        .setLease(pair.lease())
        .build();
  }
}
