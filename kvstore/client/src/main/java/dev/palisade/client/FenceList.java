package dev.palisade.client;

import java.util.ArrayList;
import java.util.List;

/**
 * Fences, then protected prefixes, each in the order of their bytes: all of them, or one page.
 *
 * @param more whether there are fences or prefixes after the last of these
 * @param revision the revision that was read; for several pages, that of the last one
 * @param stale whether the answer came from the state of one replica and may be out of date
 */
public record FenceList(
    List<FenceState> fences,
    List<Protection> protections,
    boolean more,
    long revision,
    boolean stale) {
  /** Before the first page. */
  public static final FenceList START = new FenceList(List.of(), List.of(), true, 0, false);

  public FenceList {
    fences = List.copyOf(fences);
    protections = List.copyOf(protections);
  }

  /** Combines this page with the next one. */
  FenceList with(FenceList next) {
    List<FenceState> allFences = new ArrayList<>(fences);
    allFences.addAll(next.fences);
    List<Protection> allProtections = new ArrayList<>(protections);
    allProtections.addAll(next.protections);
    return new FenceList(allFences, allProtections, next.more, next.revision, stale || next.stale);
  }

  /**
   * Every write below the prefix must carry a live token of the fence.
   *
   * @param fence empty if a lock of keys protects the prefix; see {@link Fences#lockProtections}
   */
  public record Protection(Bytes prefix, String fence) {}
}
