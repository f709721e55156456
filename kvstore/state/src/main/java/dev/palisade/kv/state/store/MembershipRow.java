package dev.palisade.kv.state.store;

import dev.palisade.raft.FeatureLevel;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The payload of the last entry that changed the membership, as it is in the log. */
public final class MembershipRow {
  private final StateHash hash;
  private volatile byte @Nullable [] payload;
  private volatile Rules rules = rulesOf(null);

  /** Those that the state had in the cluster that it was restored from; null for none. */
  private @Nullable Rules inherited;

  public MembershipRow(StateHash hash) {
    this.hash = hash;
  }

  public void load(Store store) {
    byte[] row = store.get(Layout.INHERITED_LEVEL_KEY);
    if (row != null) {
      RowDamage.requireLength("the inherited feature level", row, 1);
      inherited = Rules.inherited(row[0], StateFormat.of(store).orElse(0));
    }
    set(store.get(Layout.MEMBERSHIP_KEY));
  }

  /** Null if there was none. Any thread. */
  public byte @Nullable [] payload() {
    return payload;
  }

  /** The rules that apply to the next entry. Any thread. */
  public Rules rules() {
    return rules;
  }

  public void change(ByteBuffer to, Batch batch) {
    unhash();
    byte[] bytes = new byte[to.remaining()];
    to.duplicate().get(bytes);
    hash.add(Layout.META, Layout.MEMBERSHIP_KEY, bytes);
    batch.put(Layout.MEMBERSHIP_KEY, bytes);
    if (inherited != null && rulesOf(bytes).include(inherited)) {
      inherited = null;
      batch.delete(Layout.INHERITED_LEVEL_KEY);
    }
    set(bytes);
    writeFormat(batch);
  }

  /** Applies these rules until the new cluster has reached their level. */
  public void inherit(Rules kept, Batch batch) {
    inherited = kept;
    batch.put(Layout.INHERITED_LEVEL_KEY, new byte[] {(byte) kept.level()});
    set(payload);
    writeFormat(batch);
  }

  /**
   * The new cluster begins at the oldest level. A state that forgets fences keeps its rules
   * meanwhile: it may be full of free fences, which the older rules never forget.
   */
  public void forget(Batch batch) {
    if (rules.forgetsFreeFences()) {
      inherit(rules, batch);
    }
    unhash();
    batch.delete(Layout.MEMBERSHIP_KEY);
    set(null);
  }

  /** Older versions check the format of a backup, but not its level. */
  private void writeFormat(Batch batch) {
    if (rules.format() != 0) {
      batch.put(Layout.FORMAT_KEY, Layout.formatRow(rules.format()));
    }
  }

  private void set(byte @Nullable [] bytes) {
    payload = bytes;
    Rules own = rulesOf(bytes);
    rules = inherited == null || own.include(inherited) ? own : inherited;
  }

  private static Rules rulesOf(byte @Nullable [] membership) {
    return membership == null ? Rules.FIRST : new Rules(FeatureLevel.ofMembership(membership));
  }

  private void unhash() {
    if (payload != null) {
      hash.subtract(Layout.META, Layout.MEMBERSHIP_KEY, payload);
    }
  }
}
