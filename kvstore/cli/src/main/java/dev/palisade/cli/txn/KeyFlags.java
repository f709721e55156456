package dev.palisade.cli.txn;

import dev.palisade.cli.output.BytesText;
import dev.palisade.client.Bytes;
import dev.palisade.client.KeyRange;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags that turn a key into a range of keys. */
public final class KeyFlags {
  @Option(names = "--prefix", description = "Every key that begins with KEY.")
  private boolean prefix;

  @Option(names = "--from-key", description = "KEY and all higher keys.")
  private boolean fromKey;

  @Option(names = "--to", paramLabel = "KEY", description = "Exclusive end of the range.")
  private @Nullable String to;

  /**
   * The keys that the user named.
   *
   * @param end the exclusive end, if it was given as a second argument
   */
  public KeyRange range(Bytes key, @Nullable Bytes end, BytesText form) {
    if (Stream.of(prefix, fromKey, to != null, end != null).filter(given -> given).count() > 1) {
      throw new IllegalArgumentException(
          "--prefix, --from-key, --to and a second key cannot be combined; give one of them");
    }
    if (prefix) {
      return KeyRange.prefix(key);
    }
    if (fromKey) {
      return KeyRange.atLeast(key);
    }
    Bytes toExclusive = to == null ? end : Bytes.wrap(form.parse(to));
    return toExclusive == null ? KeyRange.key(key) : KeyRange.between(key, toExclusive);
  }
}
