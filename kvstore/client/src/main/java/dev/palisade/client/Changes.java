package dev.palisade.client;

import java.util.List;
import java.util.Optional;

/**
 * All changes of one revision that a {@link Watch} asked for; or, without changes, a progress mark:
 * the watch has delivered everything up to this revision.
 *
 * @param revision continue with {@code WatchOptions.after(revision)}
 * @param hlc when the write was made; zero in a progress mark
 * @param tokens the fencing tokens that the write carried
 * @param changes in the order in which the write made them. A transaction may change a key more
 *     than once
 */
public record Changes(long revision, Hlc hlc, List<CarriedToken> tokens, List<Change> changes) {
  public Changes {
    tokens = List.copyOf(tokens);
    changes = List.copyOf(changes);
  }

  public boolean isProgress() {
    return changes.isEmpty();
  }

  /**
   * A fencing token that the write carried.
   *
   * @param holder the name of its holder. Empty if it was issued elsewhere, and possibly for an old
   *     change if the fence has had more than 16 tokens since
   */
  public record CarriedToken(FenceToken token, String holder) {}

  /**
   * One change of a key.
   *
   * @param now the new version; empty if the key was deleted
   * @param previous the version before it, if the watch asked for it and there was one
   * @param previousLeftOut whether there was a previous version that is left out
   */
  public record Change(
      Bytes key, Optional<KeyValue> now, Optional<KeyValue> previous, boolean previousLeftOut) {
    public boolean isDeletion() {
      return now.isEmpty();
    }
  }
}
