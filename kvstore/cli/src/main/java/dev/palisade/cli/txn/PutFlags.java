package dev.palisade.cli.txn;

import dev.palisade.client.WriteOptions;
import picocli.CommandLine.Option;

/** The flags of a put, alone or in a transaction. */
public final class PutFlags {
  @Option(
      names = "--lease",
      paramLabel = "LEASE",
      description = "Delete the key when this lease ends.")
  private long lease;

  @Option(
      names = {"--previous", "--prev-kv"},
      description = "Show the version that was replaced.")
  private boolean previous;

  @Option(names = "--ignore-value", description = "Keep the value of the key, which must exist.")
  private boolean ignoreValue;

  @Option(names = "--ignore-lease", description = "Keep the lease of the key, which must exist.")
  private boolean ignoreLease;

  boolean hasLease() {
    return lease != 0;
  }

  public boolean keepsValue() {
    return ignoreValue;
  }

  /** These options with the flags. */
  public WriteOptions addTo(WriteOptions options) {
    WriteOptions write = options.attachedTo(lease);
    write = previous ? write.returningPrevious() : write;
    write = ignoreValue ? write.keepingValue() : write;
    return ignoreLease ? write.keepingLease() : write;
  }
}
