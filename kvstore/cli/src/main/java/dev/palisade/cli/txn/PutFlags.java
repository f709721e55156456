package dev.palisade.cli.txn;

import dev.palisade.cli.base.LeaseId;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.WriteOptions;
import picocli.CommandLine.Option;

/** The flags of a put, alone or in a transaction. */
public final class PutFlags {
  @Option(
      names = "--lease",
      paramLabel = "LEASE",
      converter = LeaseId.Converter.class,
      defaultValue = "0",
      description = "Delete the key when this lease ends.")
  private LeaseId lease = LeaseId.NONE;

  @Option(
      names = {"--previous", "--prev-kv"},
      description = "Show the version that was replaced.")
  private boolean previous;

  @Option(names = "--ignore-value", description = "Keep the value of the key, which must exist.")
  private boolean ignoreValue;

  @Option(names = "--ignore-lease", description = "Keep the lease of the key, which must exist.")
  private boolean ignoreLease;

  /** Takes the lease from an argument instead of the flag. */
  void attachTo(LeaseId argument) {
    if (!lease.equals(LeaseId.NONE)) {
      throw new IllegalArgumentException("a put names two leases; give LEASE or --lease");
    }
    lease = argument;
  }

  public boolean keepsValue() {
    return ignoreValue;
  }

  /** These options with the flags. */
  public WriteOptions addTo(WriteOptions options, PalisadeClient client) {
    WriteOptions write = options.attachedTo(lease.resolve(client));
    write = previous ? write.returningPrevious() : write;
    write = ignoreValue ? write.keepingValue() : write;
    return ignoreLease ? write.keepingLease() : write;
  }
}
