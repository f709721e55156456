package dev.palisade.kv.server.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.palisade.kv.edge.load.ClientTrail.KeyLock;
import dev.palisade.kv.state.command.Outcome.FenceKind;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.lock.Ownership;
import java.time.Duration;
import java.util.List;

/**
 * Finds the names under which clients take both a native lock and an etcd lock. Jobs are often
 * short, so a kind counts as in use for a while after its last turn.
 */
final class MixedLocks {
  private static final long IN_USE_MILLIS = Duration.ofHours(1).toMillis();
  private static final int MOST_NAMES = 16;

  private MixedLocks() {}

  /**
   * Only on the applying thread.
   *
   * @param taken the etcd locks that this node has seen
   */
  static List<byte[]> among(List<KeyLock> taken, Ownership state, long wallMillis) {
    return taken.stream()
        .filter(lock -> lock.ageMillis() < IN_USE_MILLIS || state.lease(lock.lease()) != null)
        .map(KeyLock::name)
        .filter(name -> isInUseAsNative(name, state, wallMillis))
        .limit(MOST_NAMES)
        .map(name -> name.getBytes(UTF_8))
        .toList();
  }

  /** An external fence is no lock: it may well take the tokens of the etcd lock. */
  private static boolean isInUseAsNative(String name, Ownership state, long wallMillis) {
    FenceState fence = state.fence(name);
    return fence != null
        && fence.kind() == FenceKind.MINTED
        && (state.isHeld(name) || wallMillis - (fence.sinceHlc() >>> 16) < IN_USE_MILLIS);
  }
}
