package dev.palisade.cli.transfer;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.Failures;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.kv.FenceOptions;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.transfer.PairFields.Encoding;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the keys of a file. */
@Command(
    name = "import",
    description = {
      "Write the keys from 'palisade export', 'etcdctl get -w json' or 'consul kv export'.",
      "",
      "Keys that exist keep their value, unless you give --overwrite. A file is checked completely"
          + " before anything is written; a pipe is written as it arrives, up to its first doubtful pair. Both may be compressed"
          + " with gzip. If an import is interrupted, run it again."
    })
public final class ImportCommand implements Callable<Integer> {
  private final GlobalOptions options;

  @Parameters(arity = "0..1", paramLabel = "FILE", description = "Default, or -: standard input.")
  private String name = "-";

  @Mixin private ImportRules rules = new ImportRules();

  @Option(
      names = "--encoding",
      paramLabel = "ENCODING",
      description =
          "How keys and values are written, if the input does not show it: ${COMPLETION-CANDIDATES}.")
  private @Nullable Encoding encoding;

  @Option(
      names = "--dry-run",
      description =
          "Check the input and whether the cluster would accept it, count, and change nothing.")
  private boolean isDry;

  @Option(
      names = "--input-only",
      description =
          "With --dry-run, do not ask whether the cluster would accept the writes. It then needs no token, and only the right to read.")
  private boolean checksOnlyInput;

  @Mixin private FenceOptions fences = new FenceOptions();

  private final Set<String> warnings = new TreeSet<>();
  private long leased;
  private boolean hasDoubtfulPairs;
  private boolean followsValues;

  public ImportCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws IOException {
    if (checksOnlyInput && !isDry) {
      throw new CommandFailed(ExitCode.USAGE, "--input-only needs --dry-run; nothing was written");
    }
    try (PalisadeClient client = Connection.open(options)) {
      try {
        if (isDry) {
          ImportCheck check = checkEachKey(client);
          show(check.written(), check.existing());
          return ExitCode.OK;
        }
        if (!isPipe() && !isClearlyAccepted(client)) {
          checkEachKey(client);
        }
      } catch (IOException | CommandFailed | PalisadeException | CompletionException e) {
        throw Failures.of(e).followedBy("; nothing was written");
      }
      BulkWriter writer = new BulkWriter(client, fences.tokens());
      try {
        write(client, writer);
      } catch (IOException | RuntimeException e) {
        throw writer.stoppedBy(e);
      }
      show(writer.made(), writer.unmet());
    }
    return ExitCode.OK;
  }

  private boolean isPipe() throws IOException {
    return name.equals("-")
        || Files.readAttributes(options.environment().path(name), BasicFileAttributes.class)
            .isOther();
  }

  /** Checks the input as if all its keys were new, which needs no call for each of them. */
  private boolean isClearlyAccepted(PalisadeClient client) throws IOException {
    Preflight preflight = new Preflight(client, fences.tokens(), this::warn);
    read(
        "checked",
        pair -> {
          hasDoubtfulPairs |= rules.isDoubtful(pair);
          preflight.count(rules.changeOf(pair, StoredSizes.ABSENT));
        });
    if (hasDoubtfulPairs || !preflight.acceptsWholeRange()) {
      return false;
    }
    preflight.finish();
    return true;
  }

  private ImportCheck checkEachKey(PalisadeClient client) throws IOException {
    Preflight preflight =
        checksOnlyInput ? null : new Preflight(client, fences.tokens(), this::warn);
    ImportCheck check = new ImportCheck(client, rules, preflight, isDry);
    read("compared", check::add);
    check.finish();
    return check;
  }

  private void write(PalisadeClient client, BulkWriter writer) throws IOException {
    StoredSizes stored =
        new StoredSizes(
            client, rules::isDoubtful, (pair, bytes) -> writer.add(rules.changeOf(pair, bytes)));
    try {
      read(
          "imported",
          pair -> {
            if (rules.isDoubtful(pair) == followsValues) {
              // A doubtful pair must not empty what the input itself has just written.
              stored.flush();
              writer.finish();
              followsValues = !followsValues;
            }
            stored.add(pair);
          });
      stored.flush();
    } catch (CommandFailed badInput) {
      writer.finish();
      throw badInput;
    }
    writer.finish();
  }

  private void read(String verb, Consumer<Pair> each) throws IOException {
    Progress progress = new Progress(options, verb);
    leased = 0;
    Consumer<Pair> filter =
        pair -> {
          if (rules.leavesOut(pair)) {
            leased++;
          } else {
            each.accept(pair);
          }
          progress.next();
        };
    if (name.equals("-")) {
      read(options.environment().in(), "standard input", filter);
      return;
    }
    try (InputStream in = new FileInputStream(options.environment().path(name).toFile())) {
      read(in, name, filter);
    }
  }

  private void read(InputStream in, String source, Consumer<Pair> each) throws IOException {
    boolean hasContent = PairReader.read(in, source, encoding, each, this::warn);
    if (!hasContent && !rules.allowsEmpty()) {
      throw new CommandFailed(
          ExitCode.ERROR,
          source + " is empty, as after a failed export; export it again, or give --allow-empty");
    }
  }

  private void warn(String warning) {
    if (warnings.add(warning)) {
      options.warn(options.wantsJson() ? warning : "warning: " + warning);
    }
  }

  private void show(long written, long existing) {
    long kept = rules.overwrites() ? 0 : existing;
    options.show(
        () ->
            Json.object()
                .put("dry_run", isDry)
                .put("written", written)
                .put("kept", kept)
                .put("leased_left_out", leased)
                .put("warnings", List.copyOf(warnings)),
        () ->
            "%s %,d keys%n".formatted(isDry ? "would write" : "wrote", written)
                + lineIfAny(existing - kept, "of them would replace an existing key")
                + lineIfAny(kept, "existed already; --overwrite replaces such keys")
                + lineIfAny(
                    leased, "had a lease or were locks; only --with-leased writes such keys"));
  }

  private static String lineIfAny(long count, String what) {
    return count == 0 ? "" : "%,d %s%n".formatted(count, what);
  }
}
