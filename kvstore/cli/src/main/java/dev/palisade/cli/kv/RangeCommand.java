package dev.palisade.cli.kv;

import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.txn.RangeFlags;
import dev.palisade.client.KeyRange;
import dev.palisade.client.RangeQuery;
import dev.palisade.client.RangeResult;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Reads a range of keys. */
@Command(
    name = "range",
    description = {
      "Read keys in order: all, from a key, between two keys, or with a prefix.",
      "",
      "One answer holds at most 10,000 pairs and 1 MiB. When there are more, a note on standard"
          + " error says so (with -o json, the field more); --after with the last key of the answer"
          + " reads the next page, and --at-revision with the answer's revision reads all pages as"
          + " of one moment. Only --limit shortens an answer that is sorted by anything"
          + " but keys; it may have 4 MiB.",
      "",
      "Keys and values with unprintable bytes are shown in $'…' with escapes; on a terminal, long"
          + " ones are cut and end in …. In scripts use --hex or -o json, which puts keys and"
          + " values that are not UTF-8 into the fields key_base64 and value_base64, in base64."
    })
public final class RangeCommand implements Runnable {
  private final GlobalOptions options;

  @Parameters(index = "0", arity = "0..1", paramLabel = "FROM", description = "The first key.")
  private @Nullable String from;

  @Parameters(index = "1", arity = "0..1", paramLabel = "TO", description = "The exclusive end.")
  private @Nullable String toExclusive;

  @Option(names = "--prefix", paramLabel = "PREFIX", description = "Keys that begin with this.")
  private @Nullable String prefix;

  @Option(
      names = "--after",
      paramLabel = "KEY",
      description = "Start after this key, which need not exist; with --descending, below it.")
  private @Nullable String after;

  @Mixin private RangeFlags flags = new RangeFlags();
  @Mixin private BytesOptions bytes = new BytesOptions();
  @Mixin private ReadFlags reads = new ReadFlags();
  @Mixin private FenceOptions fences = new FenceOptions();

  /** With the options of all commands. */
  public RangeCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public void run() {
    RangeResult result =
        Connection.call(
            options, client -> client.range(query(), fences.guard(reads.readOptions())));
    KeyValuePrinter pairs = new KeyValuePrinter(options, bytes);
    options.show(() -> pairs.json(result, flags), () -> pairs.text(result, flags));
    if (result.more()) {
      options.note(
          result.kvs().isEmpty() || !flags.isInKeyOrder()
              ? "… and more"
              : "… and more; continue with --after %s --at-revision %d"
                  .formatted(bytes.show(result.kvs().getLast().key()), result.revision()));
    }
    if (result.stale()) {
      options.note("stale, as of revision " + result.revision());
    }
  }

  private RangeQuery query() {
    RangeQuery query = flags.query(range());
    return after == null ? query : query.after(bytes.parse(after));
  }

  private KeyRange range() {
    if (prefix != null) {
      if (from != null) {
        throw new IllegalArgumentException(
            "--prefix and FROM cannot be combined; give one of them");
      }
      return KeyRange.prefix(bytes.parse(prefix));
    }
    if (from == null) {
      return KeyRange.all();
    }
    return toExclusive == null
        ? KeyRange.atLeast(bytes.parse(from))
        : KeyRange.between(bytes.parse(from), bytes.parse(toExclusive));
  }
}
