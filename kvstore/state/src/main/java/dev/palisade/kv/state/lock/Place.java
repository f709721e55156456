package dev.palisade.kv.state.lock;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.LockShare;
import dev.palisade.kv.state.command.MalformedPayloadException;
import dev.palisade.kv.state.command.PayloadReader;
import dev.palisade.kv.state.command.PayloadWriter;
import dev.palisade.kv.state.store.BigEndian;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.RowDamage;
import java.nio.ByteBuffer;

/**
 * A place in a lock: it waits in the queue, or holds the lock.
 *
 * @param ticket its id; a later place has a higher one
 * @param lease the place ends with this lease
 * @param holder free text that names the client
 * @param token the fencing token; 0 while it waits
 * @param sinceHlc when it got the lock; 0 while it waits
 * @param value what the holder proclaimed
 * @param valueRevision the revision at which it did; 0 if it never did
 * @param checksLeft of a claim, until it ends; 0 for any other place. See {@link EtcdTurns}
 */
public record Place(
    long ticket,
    String lock,
    long lease,
    String holder,
    LockShare share,
    long token,
    long sinceHlc,
    byte[] value,
    long valueRevision,
    int checksLeft) {
  private static final byte[] NO_VALUE = {};

  /** The heap for a place in addition to the bytes of its row. */
  private static final int OVERHEAD_BYTES = 320;

  static Place waiting(long ticket, Command.Acquire acquire) {
    return new Place(
        ticket,
        acquire.lock(),
        acquire.lease(),
        acquire.holder(),
        acquire.share(),
        0,
        0,
        NO_VALUE,
        0,
        0);
  }

  static Place claim(long ticket, String lock, long lease, int checksLeft) {
    String holder = "etcd client with lease " + Long.toString(lease, 16);
    return new Place(
        ticket, lock, lease, holder, LockShare.EXCLUSIVE, 0, 0, NO_VALUE, 0, checksLeft);
  }

  /** Whether it keeps a turn for a key of the etcd lock, and is never granted. */
  public boolean isClaim() {
    return checksLeft > 0;
  }

  Place withChecksLeft(int checks) {
    return claim(ticket, lock, lease, checks);
  }

  /** Whether it holds the lock; otherwise it waits. */
  public boolean isHeld() {
    return token > 0;
  }

  Place granted(long newToken, long hlc) {
    return new Place(ticket, lock, lease, holder, share, newToken, hlc, value, valueRevision, 0);
  }

  Place proclaimed(byte[] newValue, long atRevision) {
    return new Place(ticket, lock, lease, holder, share, token, sinceHlc, newValue, atRevision, 0);
  }

  /** How much it counts towards the limit of all places. */
  long costBytes() {
    return row().length + OVERHEAD_BYTES;
  }

  byte[] key() {
    return Layout.key(Layout.PLACES, ticket);
  }

  byte[] row() {
    PayloadWriter row = new PayloadWriter(64 + value.length);
    row.text(lock);
    row.varint(lease);
    row.text(holder);
    share.write(row);
    row.varint(token);
    row.number64(sinceHlc);
    row.bytes(value);
    row.varint(valueRevision);
    if (isClaim()) {
      row.number8(checksLeft);
    }
    return row.toBytes();
  }

  /**
   * Reads the result of {@link #row}.
   *
   * @throws StateDamagedException if it is malformed
   */
  static Place ofRow(byte[] key, byte[] bytes) {
    RowDamage.requireLength("the key of a place in a lock", key, 1 + Long.BYTES);
    long ticket = BigEndian.getLong(key, 1);
    try {
      PayloadReader row = new PayloadReader(ByteBuffer.wrap(bytes));
      String lock = row.text();
      long lease = row.varint();
      String holder = row.text();
      LockShare share = LockShare.read(row);
      long token = row.varint();
      long sinceHlc = row.number64();
      byte[] value = row.bytes();
      long valueRevision = row.varint();
      int checksLeft = row.atEnd() ? 0 : row.number8();
      row.requireEnd();
      return new Place(
          ticket, lock, lease, holder, share, token, sinceHlc, value, valueRevision, checksLeft);
    } catch (MalformedPayloadException malformed) {
      throw RowDamage.malformed("place " + ticket, key, malformed);
    }
  }
}
