package dev.palisade.kv.state.lease;

import dev.palisade.kv.state.store.BigEndian;
import dev.palisade.kv.state.store.RowDamage;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One lease. Not thread-safe. */
public final class Lease {
  private static final int NUMBERS_BYTES = 6 * Long.BYTES;

  public final long id;
  final long ttlMillis;

  /** The principal that may use it; empty for everybody. */
  public String owner = "";

  /** How long it lives after an election; less than the time to live after a checkpoint. */
  long remainingMillis;

  /** Rises with each renewal through the log. */
  public long renewals;

  /** The term in which the log last said how long it lives: at its grant, for example. */
  long term;

  /** How many keys are attached to it. */
  public long keys;

  /** The size of these keys. */
  public long keyBytes;

  /** Whether the running command ends it. A renewal that overtakes the command sees it as ended. */
  public boolean isEnding;

  /** Null until it has one: most leases never do. */
  private @Nullable TreeMap<Long, String> places;

  /** Whether the running hash includes its current row. */
  boolean isHashed;

  // Its position among the leases in the order in which this process learned of them.
  long ordinal;
  @Nullable Lease older;
  @Nullable Lease newer;

  Lease(long id, long ttlMillis, long term) {
    this.id = id;
    this.ttlMillis = ttlMillis;
    this.term = term;
    remainingMillis = ttlMillis;
  }

  /** The name of the lock for the ticket of each of its places. */
  public TreeMap<Long, String> places() {
    TreeMap<Long, String> known = places;
    if (known == null) {
      known = new TreeMap<>();
      places = known;
    }
    return known;
  }

  /** How many locks it holds or waits for. */
  public int placeCount() {
    return places == null ? 0 : places.size();
  }

  /** The locks that it holds or waits for; one may occur several times. */
  public Collection<String> locks() {
    return places == null ? List.of() : places.values();
  }

  public boolean isNearlyOver() {
    return LeaseView.isNearlyOver(remainingMillis, ttlMillis);
  }

  public LeaseView view() {
    return new LeaseView(id, ttlMillis, remainingMillis, renewals, term, keys, placeCount());
  }

  /** The row of this lease with the time to live and the owner of another one. */
  public byte[] rowGrantedAs(Lease other) {
    Lease both = new Lease(id, other.ttlMillis, term);
    both.owner = other.owner;
    both.renewals = renewals;
    both.keys = keys;
    both.keyBytes = keyBytes;
    return both.row();
  }

  byte[] row() {
    byte[] name = owner.getBytes(StandardCharsets.UTF_8);
    byte[] row = new byte[NUMBERS_BYTES + name.length];
    BigEndian.putLong(row, 0, ttlMillis);
    BigEndian.putLong(row, 8, remainingMillis);
    BigEndian.putLong(row, 16, renewals);
    BigEndian.putLong(row, 24, term);
    BigEndian.putLong(row, 32, keys);
    BigEndian.putLong(row, 40, keyBytes);
    System.arraycopy(name, 0, row, NUMBERS_BYTES, name.length);
    return row;
  }

  /**
   * Reads the result of {@link #row}.
   *
   * @throws StateDamagedException if it is malformed
   */
  public static Lease ofRow(long id, byte[] row) {
    if (row.length < NUMBERS_BYTES) {
      RowDamage.requireLength("lease " + id, row, NUMBERS_BYTES);
    }
    Lease lease = new Lease(id, BigEndian.getLong(row, 0), BigEndian.getLong(row, 24));
    lease.remainingMillis = BigEndian.getLong(row, 8);
    lease.renewals = BigEndian.getLong(row, 16);
    lease.keys = BigEndian.getLong(row, 32);
    lease.keyBytes = BigEndian.getLong(row, 40);
    lease.owner =
        new String(row, NUMBERS_BYTES, row.length - NUMBERS_BYTES, StandardCharsets.UTF_8).intern();
    lease.isHashed = true;
    return lease;
  }
}
