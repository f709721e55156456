package dev.palisade.kv.state.legacy;

import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.keys.KeyReader;
import dev.palisade.kv.state.keys.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Who holds a lock of keys below feature level 5: any key counts, also one from before a restore.
 */
public final class OldestKey {
  private OldestKey() {}

  /** The key of a lock that was created first, and of those the lowest; empty if it has none. */
  public static byte[] of(LockKeys lock, KeyReader reader) {
    List<Version> first = new ArrayList<>(1);
    Predicate<Version> keepFirst =
        version -> {
          if (first.isEmpty() || version.createRevision() < first.getFirst().createRevision()) {
            first.clear();
            first.add(version);
          }
          return true;
        };
    boolean isComplete =
        reader.allMatch(KeyRange.ofKey(lock.key()), keepFirst)
            && reader.allMatch(lock.queue(), keepFirst);
    return isComplete && !first.isEmpty() ? first.getFirst().key() : new byte[0];
  }
}
