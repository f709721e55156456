package dev.palisade.cli.kv;

import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.output.Json;
import dev.palisade.client.PalisadeClient;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Drops old versions. */
@Command(
    name = "compact",
    description = {
      "Drop the old versions that only reads before a given revision can see.",
      "",
      "The cluster does this automatically for all but the newest revisions; the setting"
          + " keep-revisions is their number. Afterwards the store refuses reads of earlier"
          + " revisions."
    })
public final class CompactCommand implements Runnable {
  private final GlobalOptions options;

  @ArgGroup(multiplicity = "1")
  private Until until = new Until();

  /** One of both. */
  private static final class Until {
    @Parameters(
        paramLabel = "REVISION",
        arity = "0..1",
        description = "The oldest revision that remains readable.")
    private long revision;

    @Option(
        names = "--keep",
        paramLabel = "N",
        description = "Instead of REVISION: how many of the newest revisions remain readable.")
    private long keep;
  }

  /** With the options of all commands. */
  public CompactCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public void run() {
    if (until.revision < 0 || until.keep < 0 || (until.revision == 0 && until.keep == 0)) {
      throw new IllegalArgumentException(
          "give a revision, or --keep with a number of revisions, above 0");
    }
    long compacted;
    try (PalisadeClient client = Connection.open(options)) {
      compacted =
          until.keep > 0 ? client.compactKeeping(until.keep) : client.compact(until.revision);
    }
    options.show(
        () -> Json.object().put("compacted_revision", compacted),
        () -> "revisions from " + compacted + " on can be read\n");
  }
}
