package dev.palisade.kv.state.store;

import dev.palisade.raft.FeatureLevel;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The payload of the last entry that changed the membership, as it is in the log. */
public final class MembershipRow {
  private final StateHash hash;
  private volatile byte @Nullable [] payload;
  private volatile int featureLevel = FeatureLevel.OLDEST;

  /** The level that the state had in the cluster that it was restored from; 0 for none. */
  private int inheritedLevel;

  public MembershipRow(StateHash hash) {
    this.hash = hash;
  }

  public void load(Store store) {
    byte[] inherited = store.get(Layout.INHERITED_LEVEL_KEY);
    if (inherited != null) {
      RowDamage.requireLength("the inherited feature level", inherited, 1);
      // 0.2.0 may have recovered this state from a newer log, without the rules of that log.
      boolean isNewer = StateFormat.of(store).orElse(0) >= StateFormat.ONE_HISTORY;
      inheritedLevel =
          isNewer || inherited[0] < FeatureLevel.ONE_HISTORY ? inherited[0] : FeatureLevel.ANY_NODE;
    }
    set(store.get(Layout.MEMBERSHIP_KEY));
  }

  /** Null if there was none. Any thread. */
  public byte @Nullable [] payload() {
    return payload;
  }

  /** The level whose rules apply to the next entry. Any thread. */
  public int featureLevel() {
    return featureLevel;
  }

  /** Whether the rules of {@link FeatureLevel#DRAINING} apply. */
  public boolean drains() {
    return featureLevel >= FeatureLevel.DRAINING;
  }

  public void change(ByteBuffer to, Batch batch) {
    unhash();
    byte[] bytes = new byte[to.remaining()];
    to.duplicate().get(bytes);
    hash.add(Layout.META, Layout.MEMBERSHIP_KEY, bytes);
    batch.put(Layout.MEMBERSHIP_KEY, bytes);
    if (inheritedLevel > 0 && FeatureLevel.ofMembership(bytes) >= inheritedLevel) {
      inheritedLevel = 0;
      batch.delete(Layout.INHERITED_LEVEL_KEY);
    }
    set(bytes);
    writeFormat(batch);
  }

  /** Applies the rules of this level until the new cluster has reached it. */
  public void inherit(int level, Batch batch) {
    inheritedLevel = level;
    batch.put(Layout.INHERITED_LEVEL_KEY, new byte[] {(byte) level});
    set(payload);
    writeFormat(batch);
  }

  /**
   * The new cluster begins at the oldest level. A state that drains keeps its rules meanwhile: it
   * may be full of free fences, which the older rules never forget.
   */
  public void forget(Batch batch) {
    if (drains()) {
      inherit(featureLevel, batch);
    }
    unhash();
    batch.delete(Layout.MEMBERSHIP_KEY);
    set(null);
  }

  /** Older versions check the format of a backup, but not its level. */
  private void writeFormat(Batch batch) {
    if (featureLevel >= FeatureLevel.ONE_HISTORY) {
      int format =
          featureLevel >= FeatureLevel.SWEEP_IN_STEPS
              ? StateFormat.NEWEST
              : StateFormat.ONE_HISTORY;
      batch.put(Layout.FORMAT_KEY, Layout.formatRow(format));
    }
  }

  private void set(byte @Nullable [] bytes) {
    payload = bytes;
    int own = bytes == null ? FeatureLevel.OLDEST : FeatureLevel.ofMembership(bytes);
    featureLevel = Math.max(own, inheritedLevel);
  }

  private void unhash() {
    if (payload != null) {
      hash.subtract(Layout.META, Layout.MEMBERSHIP_KEY, payload);
    }
  }
}
