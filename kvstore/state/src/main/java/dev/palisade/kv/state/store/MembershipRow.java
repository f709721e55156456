package dev.palisade.kv.state.store;

import dev.palisade.raft.FeatureLevel;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The payload of the last entry that changed the membership, as it is in the log. */
public final class MembershipRow {
  private final StateHash hash;
  private byte @Nullable [] payload;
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
      inheritedLevel = inherited[0];
    }
    set(store.get(Layout.MEMBERSHIP_KEY));
  }

  /** Null if there was none. */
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
  }

  /**
   * The new cluster begins at the oldest level. A state that drains keeps its rules meanwhile: it
   * may be full of free fences, which the older rules never forget.
   */
  public void forget(Batch batch) {
    if (drains()) {
      inheritedLevel = featureLevel;
      batch.put(Layout.INHERITED_LEVEL_KEY, new byte[] {(byte) inheritedLevel});
    }
    unhash();
    batch.delete(Layout.MEMBERSHIP_KEY);
    set(null);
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
