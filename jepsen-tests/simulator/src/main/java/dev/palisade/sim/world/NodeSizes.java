package dev.palisade.sim.world;

import dev.palisade.kv.edge.EdgeSettings;
import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.kv.state.store.StateSizes;
import dev.palisade.raft.NodeId;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The memory plan of a simulated node. Tiny caches and pieces let small cases take the paths of
 * large ones. The nodes of a run differ, so their hashes show that no size changes an outcome.
 *
 * @param pieceBytes of long answers and wide revisions
 * @param budgets changes those of a standard node
 */
record NodeSizes(StateSizes state, int pieceBytes, UnaryOperator<EdgeSettings> budgets) {
  private static final List<Integer> PIECE_KEYS = List.of(1, 2, 10_000);
  private static final List<Integer> VERSION_CACHE_BYTES =
      List.of(200, 1_000, StateSizes.STANDARD.versionCacheBytes());
  private static final List<Integer> VALUE_CACHE_BYTES = List.of(0, 150, 16 << 10);
  private static final List<Integer> PIECE_BYTES = List.of(1, 7, 64);

  /** The sizes have random numbers of their own, so they change no other choice of a seed. */
  static NodeSizes draw(long seed, NodeId node) {
    Rng rng = Rng.of(seed, "sizes of " + node);
    return new NodeSizes(
        new StateSizes(
            rng.pick(VERSION_CACHE_BYTES),
            rng.pick(VALUE_CACHE_BYTES),
            PIECE_KEYS.get(Math.floorMod(seed + node.value(), PIECE_KEYS.size()))),
        rng.chance(0.5) ? rng.pick(PIECE_BYTES) : ClientLimits.STANDARD.longAnswers().pieceBytes(),
        UnaryOperator.identity());
  }

  EdgeSettings appliedTo(EdgeSettings settings) {
    ClientLimits limits = settings.limits();
    return budgets
        .apply(settings)
        .with(limits.with(new ClientLimits.LongAnswers(limits.longAnswers().count(), pieceBytes)));
  }
}
