package dev.palisade.cli.txn;

import dev.palisade.client.Bytes;
import picocli.CommandLine.Option;

/** The flags of a deletion, alone or in a transaction. */
public final class DeleteFlags {
  @Option(
      names = {"--previous", "--prev-kv"},
      description = "Show the versions that were deleted.")
  private boolean previous;

  @Option(
      names = "--allow-empty",
      description = "Accept an empty KEY as the prefix or the start of the range.")
  private boolean allowsEmpty;

  public boolean showsPrevious() {
    return previous;
  }

  /**
   * An empty prefix or start is more often an unset variable than the user's wish.
   *
   * @throws IllegalArgumentException if the first key is empty, and the user did not allow that
   */
  public void checkFirstKey(Bytes key) {
    if (key.isEmpty() && !allowsEmpty) {
      throw new IllegalArgumentException(
          "the key to delete is empty, so nothing was deleted; name a key, or add --allow-empty for a prefix or range that starts at the first key of the store");
    }
  }
}
