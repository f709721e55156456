package dev.palisade.kv.etcd.call;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * One message that consists of a head and the events of several fragments. It holds one fragment at
 * a time. Only for the thread that serves clients.
 */
public final class JoinedFragments implements LongMessage {
  private final int length;
  private final Runnable whenReady;
  private ByteString unsent;
  private @Nullable Receiver waiting;

  /**
   * Has only its head so far.
   *
   * @param whenReady runs whenever it {@linkplain #isReady becomes ready}
   */
  public JoinedFragments(ByteString head, long eventBytes, Runnable whenReady) {
    this.length = Math.toIntExact(head.size() + eventBytes);
    this.whenReady = whenReady;
    unsent = head;
  }

  /** Whether all that was added has been written. */
  public boolean isReady() {
    return waiting != null;
  }

  public void add(ByteString events) {
    Receiver receiver = waiting;
    waiting = null;
    if (receiver == null) {
      unsent = unsent.concat(events);
    } else {
      receiver.piece(events);
    }
  }

  @Override
  public int length() {
    return length;
  }

  @Override
  public void pull(Receiver receiver) {
    ByteString next = unsent;
    unsent = ByteString.EMPTY;
    if (next.isEmpty()) {
      waiting = receiver;
      whenReady.run();
    } else {
      receiver.piece(next);
    }
  }

  @Override
  public void close() {
    unsent = ByteString.EMPTY;
    waiting = null;
  }
}
