package dev.palisade.cli.transfer;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.transfer.PairFields.Encoding;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the pairs of one dump of etcd. A single pair may not show whether the dump has values, or
 * whether a filter has decoded its base64 already. Such pairs wait until a later one shows it. Not
 * thread-safe.
 */
final class EtcdDump {
  /** An import looks this far ahead for a value, which is about 15,000 short keys. */
  private static final int MOST_WAITING_BYTES = 8 << 20;

  private static final int OVERHEAD_BYTES = 512;
  private static final String TAKEN_AS_TEXT =
      "some pairs could be base64, but are taken as text; --encoding base64 decodes them";

  private final Consumer<Pair> each;
  private final Consumer<String> warnings;
  private final ArrayDeque<PairFields> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private @Nullable Encoding encoding;
  private boolean isCertain;
  private boolean hasValues;

  /**
   * @param encoding null if the pairs must show it
   */
  EtcdDump(@Nullable Encoding encoding, Consumer<Pair> each, Consumer<String> warnings) {
    this.encoding = encoding;
    this.each = each;
    this.warnings = warnings;
    isCertain = encoding != null;
  }

  /** etcd's header says that the pairs are as etcdctl printed them. */
  void sawHeader() {
    if (encoding == null) {
      encoding = Encoding.base64;
      isCertain = true;
    }
  }

  void add(PairFields fields) {
    if (!isCertain) {
      inferEncoding(fields);
    }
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
        encoding = Encoding.text;
        warnings.accept(TAKEN_AS_TEXT);
      }
      if (!hasValues) {
        warnings.accept("a dump has keys without values, as with etcdctl's --keys-only");
      }
      each.accept(fields.pairOfEtcd(encoding, hasValues));
    }
    waitingBytes = 0;
  }

  private void inferEncoding(PairFields fields) {
    if (!fields.canBeBase64("key") || !fields.canBeBase64("value")) {
      if (encoding == null && fields.looksLikeBase64("key")) {
        throw unclear(fields);
      }
      settle(Encoding.text, fields);
    } else if (fields.looksLikeBase64("key") && encoding == Encoding.text) {
      warnings.accept(TAKEN_AS_TEXT);
    } else if (fields.looksLikeBase64("key")) {
      settle(Encoding.base64, fields);
    }
    if (encoding == Encoding.text && fields.looksLikeBase64("value")) {
      warnings.accept(
          "some values look like base64, but their keys are text, so they are not decoded");
    }
  }

  private void settle(Encoding shown, PairFields fields) {
    if (encoding != null && encoding != shown) {
      throw unclear(fields);
    }
    encoding = shown;
  }

  private static CommandFailed unclear(PairFields fields) {
    return fields.bad(
        "it has etcd's fields, but it is unclear whether key and value are still base64; give --encoding base64 or --encoding text");
  }
}
