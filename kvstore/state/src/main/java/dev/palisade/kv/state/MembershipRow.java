package dev.palisade.kv.state;

import dev.palisade.raft.FeatureLevel;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The payload of the last entry that changed the membership, as it is in the log. */
final class MembershipRow {
  private final StateHash hash;
  private byte @Nullable [] payload;
  private volatile int featureLevel = FeatureLevel.OLDEST;

  MembershipRow(StateHash hash) {
    this.hash = hash;
  }

  void load(Store store) {
    set(store.get(Layout.MEMBERSHIP_KEY));
  }

  /** Null if there was none. */
  byte @Nullable [] payload() {
    return payload;
  }

  /** The level whose rules apply to the next entry. Any thread. */
  int featureLevel() {
    return featureLevel;
  }

  /** Whether the rules of {@link FeatureLevel#DRAINING} apply. */
  boolean drains() {
    return featureLevel >= FeatureLevel.DRAINING;
  }

  void change(ByteBuffer to, Batch batch) {
    unhash();
    byte[] bytes = new byte[to.remaining()];
    to.duplicate().get(bytes);
    hash.add(Layout.META, Layout.MEMBERSHIP_KEY, bytes);
    batch.put(Layout.MEMBERSHIP_KEY, bytes);
    set(bytes);
  }

  void forget(Batch batch) {
    unhash();
    batch.delete(Layout.MEMBERSHIP_KEY);
    set(null);
  }

  private void set(byte @Nullable [] bytes) {
    payload = bytes;
    featureLevel = bytes == null ? FeatureLevel.OLDEST : FeatureLevel.ofMembership(bytes);
  }

  private void unhash() {
    if (payload != null) {
      hash.subtract(Layout.META, Layout.MEMBERSHIP_KEY, payload);
    }
  }
}
