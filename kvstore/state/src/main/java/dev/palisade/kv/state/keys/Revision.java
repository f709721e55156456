package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one revision changed, for watches.
 *
 * @param tokens that the write carried
 * @param changes in the order in which the write made them; a transaction may change a key more
 *     than once
 */
public record Revision(long number, long hlc, List<CarriedToken> tokens, List<Change> changes) {
  /** How much the objects of a revision, and of a change, count. */
  static final int OVERHEAD_BYTES = 160;

  /**
   * A token that the write carried.
   *
   * @param holder the name of its holder; empty if it was issued elsewhere, or if the fence has had
   *     too many tokens since to remember
   */
  public record CarriedToken(Guard token, String holder) {}

  /**
   * A version that the revision made.
   *
   * @param now the new version; a deletion has version 0 and no value
   * @param replaces whether the key existed before
   * @param previous the version before it, if that was read
   */
  public record Change(KeyValue now, boolean replaces, @Nullable KeyValue previous) {
    public boolean isDeletion() {
      return now.version() == 0;
    }

    /** Whether there was a version before it, which was not read. */
    public boolean lacksPrevious() {
      return replaces && previous == null;
    }

    /** About how much heap it takes. */
    public long bytes() {
      return bytesOf(now) + (previous == null ? 0 : bytesOf(previous));
    }

    private static long bytesOf(KeyValue pair) {
      return OVERHEAD_BYTES + pair.key().length + pair.value().length;
    }
  }

  /** About how much heap it takes. */
  long bytes() {
    long bytes = OVERHEAD_BYTES;
    for (Change change : changes) {
      bytes += change.bytes();
    }
    return bytes;
  }
}
