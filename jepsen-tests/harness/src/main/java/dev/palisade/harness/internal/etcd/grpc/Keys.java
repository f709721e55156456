package dev.palisade.harness.internal.etcd.grpc;

import com.google.protobuf.ByteString;
import dev.palisade.harness.internal.revision.Pair;
import dev.palisade.proto.etcd.KeyValue;
import java.util.List;

/** The keys of one workload. The history names them without their common prefix. */
record Keys(String prefix) {

  /** A key after all that the workloads use below this prefix. */
  static String endOf(String prefix) {
    return prefix + "~";
  }

  ByteString onWire(String key) {
    return ByteString.copyFromUtf8(prefix + key);
  }

  /** A key of another workload keeps its prefix, so that the checks notice it. */
  String name(ByteString onWire) {
    String key = onWire.toStringUtf8();
    return key.startsWith(prefix) ? key.substring(prefix.length()) : key;
  }

  List<Object> recorded(KeyValue pair) {
    return new Pair(
            name(pair.getKey()),
            pair.getValue().toStringUtf8(),
            pair.getCreateRevision(),
            pair.getModRevision(),
            pair.getVersion(),
            pair.getLease())
        .recorded();
  }

  List<List<Object>> recorded(List<KeyValue> pairs) {
    return pairs.stream().map(this::recorded).toList();
  }
}
