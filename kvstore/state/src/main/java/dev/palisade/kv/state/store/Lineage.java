package dev.palisade.kv.state.store;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a cluster, and those of the clusters that it was restored from. An identity is
 * the timestamp of an entry, so all replicas agree on it and no setting repeats it: the first entry
 * after the last restore, or else the one that raised the feature level to 3.
 *
 * @param identity {@link #NO_IDENTITY} if the state has none yet; it never changes after that,
 *     except by a restore
 * @param ancestors the oldest first
 */
public record Lineage(long identity, List<Ancestor> ancestors) {
  public static final long NO_IDENTITY = 0;

  /** Of a state that has no identity yet. */
  public static final Lineage UNKNOWN = new Lineage(NO_IDENTITY, List.of());

  /**
   * A cluster whose backup this one continues.
   *
   * @param lastRevision the last revision that both have in common
   */
  public record Ancestor(long identity, long lastRevision) {}

  public Lineage {
    ancestors = List.copyOf(ancestors);
  }

  /** The ancestor with this identity; null if there is none. */
  public @Nullable Ancestor ancestor(long named) {
    return ancestors.stream().filter(each -> each.identity() == named).findFirst().orElse(null);
  }
}
