package dev.palisade.cli.transfer;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import picocli.CommandLine.Option;

/** The options that decide what an import does with a pair. */
final class ImportRules {
  @Option(names = "--overwrite", description = "Replace the values of keys that exist.")
  private boolean overwrites;

  @Option(
      names = "--with-leased",
      description = "Also write keys that had a lease, such as locks. They then never expire.")
  private boolean takesLeased;

  @Option(
      names = "--allow-empty",
      description =
          "Accept an empty input. With --overwrite, also let a dump of etcd that has no values empty existing ones.")
  private boolean allowsEmpty;

  boolean overwrites() {
    return overwrites;
  }

  boolean allowsEmpty() {
    return allowsEmpty;
  }

  boolean leavesOut(Pair pair) {
    return pair.isLeased() && !takesLeased;
  }

  /** Whether the pair must not replace a value. */
  boolean isDoubtful(Pair pair) {
    return pair.lacksValue() && overwrites && !allowsEmpty;
  }

  /**
   * @param storedBytes of the key's present value, or {@link StoredSizes#ABSENT}
   * @throws CommandFailed if a doubtful pair would empty that value
   */
  Change changeOf(Pair pair, int storedBytes) {
    if (isDoubtful(pair) && storedBytes > 0) {
      throw new CommandFailed(
          ExitCode.ERROR,
          "the dump has no values, and would empty key '%s'; dump it without --keys-only, or give --allow-empty"
              .formatted(pair.key()));
    }
    int added =
        pair.value().size()
            + (storedBytes == StoredSizes.ABSENT ? pair.key().size() : -storedBytes);
    return new Change(pair.key(), pair.value(), overwrites ? Change.ALWAYS : 0, added);
  }
}
