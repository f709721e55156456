package dev.palisade.cli.transfer;

import dev.palisade.cli.transfer.PairFields.Encoding;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the pairs of one dump of etcd. A single pair may not show whether the dump has values,
 * and the header may come last. Such pairs wait. Not thread-safe.
 */
final class EtcdDump {
  /** An import looks this far ahead for a value, which is about 15,000 short keys. */
  private static final int MOST_WAITING_BYTES = 8 << 20;

  private static final int OVERHEAD_BYTES = 512;

  private final Consumer<Pair> each;
  private final Consumer<String> warnings;
  private final ArrayDeque<PairFields> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private @Nullable Encoding encoding;
  private boolean hasValues;

  /**
   * @param encoding null if etcd's header must show it
   */
  EtcdDump(@Nullable Encoding encoding, Consumer<Pair> each, Consumer<String> warnings) {
    this.encoding = encoding;
    this.each = each;
    this.warnings = warnings;
  }

  /** etcd's header says that the pairs are as etcdctl printed them. */
  void sawHeader() {
    if (encoding == null) {
      encoding = Encoding.base64;
    }
  }

  void add(PairFields fields) {
    hasValues |= !fields.text("value").isEmpty();
    waiting.add(fields);
    waitingBytes +=
        OVERHEAD_BYTES + fields.texts().values().stream().mapToLong(String::length).sum();
    if ((hasValues && encoding != null) || waitingBytes > MOST_WAITING_BYTES) {
      flush();
    }
  }

  /** Passes on the pairs that wait, with what is known by now. */
  void flush() {
    while (!waiting.isEmpty()) {
      PairFields fields = waiting.removeFirst();
      if (encoding == null) {
        throw fields.bad(
            "it has etcd's fields without etcd's header, so a filter may have decoded key and value; give --encoding base64 or --encoding text");
      }
      if (!hasValues) {
        warnings.accept("a dump has keys without values, as with etcdctl's --keys-only");
      }
      each.accept(fields.pairOfEtcd(encoding, hasValues));
    }
    waitingBytes = 0;
  }
}
