package dev.palisade.cli.transfer;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.kv.FenceOptions;
import dev.palisade.cli.output.Json;
import dev.palisade.client.PalisadeClient;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the keys of a file. */
@Command(
    name = "import",
    mixinStandardHelpOptions = true,
    description = {
      "Write the keys from 'palisade export', 'etcdctl get -w json' or 'consul kv export'.",
      "",
      "Keys that exist keep their value, unless you give --overwrite. A file is checked completely"
          + " before anything is written; a pipe is written as it arrives. Both may be compressed"
          + " with gzip. If an import is interrupted, run it again."
    })
public final class ImportCommand implements Callable<Integer> {
  private final GlobalOptions options;

  @Parameters(arity = "0..1", paramLabel = "FILE", description = "Default, or -: standard input.")
  private String name = "-";

  @Option(names = "--overwrite", description = "Replace the values of keys that exist.")
  private boolean overwrites;

  @Option(
      names = "--with-leased",
      description = "Also write keys that had a lease, such as locks. They then never expire.")
  private boolean takesLeased;

  @Option(names = "--dry-run", description = "Check the input, count, and change nothing.")
  private boolean isDry;

  @Mixin private FenceOptions fences = new FenceOptions();

  private long leased;

  public ImportCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws IOException {
    try (PalisadeClient client = Connection.open(options)) {
      if (!isDry && !isPipe()) {
        check();
      }
      BulkWriter writer = new BulkWriter(client, fences.tokens(), isDry);
      Progress progress = new Progress(options, isDry ? "compared" : "imported");
      List<String> warnings;
      try {
        warnings =
            read(
                pair -> {
                  add(pair, writer);
                  progress.next();
                });
        writer.finish();
      } catch (IOException | RuntimeException e) {
        throw writer.stoppedBy(e);
      }
      show(writer, warnings);
    }
    return ExitCode.OK;
  }

  private boolean isPipe() throws IOException {
    return name.equals("-")
        || Files.readAttributes(options.environment().path(name), BasicFileAttributes.class)
            .isOther();
  }

  private void check() throws IOException {
    Progress progress = new Progress(options, "checked");
    try {
      read(_ -> progress.next());
    } catch (CommandFailed bad) {
      throw new CommandFailed(bad.exitCode(), bad.getMessage() + "; nothing was written");
    }
  }

  private List<String> read(Consumer<Pair> each) throws IOException {
    if (name.equals("-")) {
      return PairReader.read(options.environment().in(), "standard input", each);
    }
    try (InputStream in = new FileInputStream(options.environment().path(name).toFile())) {
      return PairReader.read(in, name, each);
    }
  }

  private void add(Pair pair, BulkWriter writer) {
    if (pair.isLeased() && !takesLeased) {
      leased++;
    } else {
      writer.add(new Change(pair.key(), pair.value(), overwrites && !isDry ? Change.ALWAYS : 0));
    }
  }

  private void show(BulkWriter writer, List<String> warnings) {
    long kept = overwrites ? 0 : writer.unmet();
    long written = writer.made() + writer.unmet() - kept;
    options.show(
        () ->
            Json.object()
                .put("dry_run", isDry)
                .put("written", written)
                .put("kept", kept)
                .put("leased_left_out", leased)
                .put("warnings", warnings),
        () ->
            "%s %,d keys%n".formatted(isDry ? "would write" : "wrote", written)
                + lineIfAny(writer.unmet() - kept, "of them would replace an existing key")
                + lineIfAny(kept, "existed already; --overwrite replaces such keys")
                + lineIfAny(leased, "had a lease; only --with-leased writes such keys")
                + warnings.stream()
                    .map(each -> "warning: " + each + "\n")
                    .collect(Collectors.joining()));
  }

  private static String lineIfAny(long count, String what) {
    return count == 0 ? "" : "%,d %s%n".formatted(count, what);
  }
}
