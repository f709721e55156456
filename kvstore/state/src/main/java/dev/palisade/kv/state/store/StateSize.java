package dev.palisade.kv.state.store;

/**
 * What a state takes on its disk.
 *
 * @param bytes in files and in memtables
 * @param versionBytes about how much of that the versions of keys take, without their indexes
 * @param deadBytes what is known to be dead, also in snapshots; merges may find more
 * @param drops changes whenever versions were dropped, or a reader has let go of dropped ones
 * @param canReclaim see {@link StateStorage#hasRoomForSnapshot}
 */
public record StateSize(
    long bytes, long versionBytes, long deadBytes, long drops, boolean canReclaim) {
  public static final StateSize NONE = new StateSize(0, 0, 0, 0, false);
}
