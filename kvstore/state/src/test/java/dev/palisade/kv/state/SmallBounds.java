package dev.palisade.kv.state;

import static dev.palisade.kv.state.command.Bounds.STANDARD;

import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.store.StateSizes;

/** Bounds that a test can reach; the others are those of a cluster. */
public final class SmallBounds {
  private SmallBounds() {}

  public static StateSizes inPieces(StateSizes sizes, int keys) {
    return new StateSizes(sizes.versionCacheBytes(), sizes.valueCacheBytes(), keys);
  }

  public static Bounds of(int sessions, long sessionBytes, long totalBytes, int fences) {
    return of(
        sessions, sessionBytes, totalBytes, STANDARD.answers(), fences, STANDARD.protectionBytes());
  }

  public static Bounds of(
      int sessions,
      long sessionBytes,
      long totalBytes,
      int answers,
      int fences,
      long protectionBytes) {
    return new Bounds(
        sessions,
        sessionBytes,
        totalBytes,
        answers,
        fences,
        protectionBytes,
        STANDARD.leases(),
        STANDARD.placeBytes(),
        STANDARD.handovers());
  }

  public static Bounds ofCounts(int sessions, int answers, int fences, int handovers) {
    return new Bounds(
        sessions,
        STANDARD.sessionAnswerBytes(),
        STANDARD.totalAnswerBytes(),
        answers,
        fences,
        STANDARD.protectionBytes(),
        STANDARD.leases(),
        STANDARD.placeBytes(),
        handovers);
  }
}
