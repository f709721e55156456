package dev.palisade.cli.kv;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.txn.KeyFlags;
import dev.palisade.cli.txn.RangeFlags;
import dev.palisade.client.Bytes;
import dev.palisade.client.GetResult;
import dev.palisade.client.KeyRange;
import dev.palisade.client.KeyValue;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.RangeQuery;
import dev.palisade.client.RangeResult;
import dev.palisade.client.ReadOptions;
import java.io.PrintStream;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Reads one key, or all keys of a range. */
@Command(
    name = "get",
    description = {
      "Read the value of a key, or the keys of a range.",
      "",
      "Into a pipe or a file it writes the bytes of the value unchanged, without a newline. On a"
          + " terminal it adds a newline, and shows a value with unprintable bytes in $'…' with"
          + " escapes (\\n, \\t, \\r, \\xNN, \\\\ and \\') and a note. --raw writes the unchanged"
          + " bytes on a terminal, too; --hex writes hexadecimal digits.",
      "",
      "With -o table or json it also shows revision, version and time. Exits with 3 if there is no"
          + " such key.",
      "",
      "With TO, or a flag that selects, sorts or counts keys, it prints what 'range' prints, and exits"
          + " with 0 also if it finds none. It reads all pages, at one revision, and prints a table or"
          + " a JSON object for each."
    })
public final class GetCommand implements Runnable {
  private final GlobalOptions options;

  @Parameters(
      index = "0",
      paramLabel = "KEY",
      description = "The key, or the first key of the range.")
  private String key = "";

  @Parameters(index = "1", arity = "0..1", paramLabel = "TO", description = "The exclusive end.")
  private @Nullable String toExclusive;

  @Mixin private KeyFlags keys = new KeyFlags();
  @Mixin private RangeFlags flags = new RangeFlags();
  @Mixin private BytesOptions bytes = new BytesOptions();
  @Mixin private ReadFlags reads = new ReadFlags();
  @Mixin private FenceOptions fences = new FenceOptions();
  @Mixin private Explain explain = new Explain();

  @Option(
      names = "--raw",
      description = "Write the value's bytes unchanged, without a newline, also on a terminal.")
  private boolean raw;

  @Option(
      names = "--print-value-only",
      description = "Of a range, print only the values, one a line.")
  private boolean valuesOnly;

  /** With the options of all commands. */
  public GetCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public void run() {
    Bytes first = bytes.parse(key);
    KeyRange range =
        keys.range(first, toExclusive == null ? null : bytes.parse(toExclusive), bytes.form());
    if (flags.isAnyGiven() || !range.equals(KeyRange.key(first))) {
      readRange(flags.query(range));
      return;
    }
    GetResult result =
        explain.run(options, client -> client.get(first, fences.guard(reads.readOptions())));
    try {
      show(result);
    } finally {
      explain.note(options); // Also if there is no such key.
    }
  }

  private void readRange(RangeQuery query) {
    if (raw) {
      throw new IllegalArgumentException(
          "--raw writes one value; for a range, use --hex or -o json");
    }
    if (valuesOnly && (flags.isKeysOnly() || flags.isCountOnly())) {
      throw new IllegalArgumentException(
          "--print-value-only cannot be combined with --keys-only or --count-only");
    }
    RangeResult last = explain.run(options, client -> showPages(client, query));
    if (last.more()) {
      options.note("… and more");
    }
    if (last.stale()) {
      options.note("stale, as of revision " + last.revision());
    }
    explain.note(options);
  }

  /** Returns the last page. */
  private RangeResult showPages(PalisadeClient client, RangeQuery query) {
    ReadOptions read = fences.guard(reads.readOptions());
    RangeResult page = client.range(query, read);
    long wanted = flags.mostKeys();
    while (true) {
      showPage(page);
      wanted -= page.kvs().size();
      if (!page.more() || page.kvs().isEmpty() || wanted == 0) {
        return page;
      }
      RangeQuery rest = query.after(page.kvs().getLast().key()).limit(wanted);
      page = client.range(rest, read.atRevision(page.revision()));
    }
  }

  private void showPage(RangeResult page) {
    KeyValuePrinter pairs = new KeyValuePrinter(options, bytes);
    options.show(
        () -> explain.addTo(pairs.json(page, flags)),
        () -> valuesOnly ? values(page) : pairs.text(page, flags));
  }

  private String values(RangeResult page) {
    return page.kvs().stream()
        .map(pair -> bytes.show(pair.value()) + "\n")
        .collect(Collectors.joining());
  }

  private void show(GetResult result) {
    KeyValue found =
        result
            .kv()
            .orElseThrow(
                () ->
                    new CommandFailed(
                        ExitCode.NOT_FOUND,
                        "there is no key '"
                            + key
                            + "' at revision "
                            + result.revision()
                            + (result.stale() ? " (stale)" : "")));
    if (result.stale()) {
      options.progress("stale: read from one node, as of revision " + result.revision());
    }
    if (raw || isForAProgram()) {
      PrintStream out = options.environment().out();
      out.writeBytes(found.value().toByteArray());
      out.flush();
      return;
    }
    if (options.format().isEmpty() && bytes.escapes(found.value())) {
      options.progress("note: the value is shown escaped; use --raw or a pipe to get its bytes");
    }
    KeyValuePrinter pairs = new KeyValuePrinter(options, bytes);
    options.show(
        () ->
            explain.addTo(
                pairs.json(found).put("revision", result.revision()).put("stale", result.stale())),
        () ->
            options.format().isPresent()
                ? pairs.table(List.of(found)) + label(result)
                : bytes.show(found.value()) + "\n");
  }

  /** Escapes would change the value for a program that reads it from a pipe or a file. */
  private boolean isForAProgram() {
    return options.format().isEmpty() && !bytes.isHex() && !options.environment().isTerminal();
  }

  private static String label(GetResult result) {
    return "revision " + result.revision() + (result.stale() ? ", stale" : "") + "\n";
  }
}
