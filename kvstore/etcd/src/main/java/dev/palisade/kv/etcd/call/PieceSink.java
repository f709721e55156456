package dev.palisade.kv.etcd.call;

import com.google.protobuf.ByteString;

/**
 * Writes the long messages of one call to its client; a port. If the call is closed within a
 * message, the client must see a failure. Only for the thread that serves clients.
 */
public interface PieceSink {
  /** Begins a message, behind all that the call has sent. It ends with its last byte. */
  void begin(int length);

  /**
   * Writes the next bytes; there is at least one write for a message.
   *
   * @param written runs once the connection has taken them, and other calls have had a turn; never
   *     if the client has left
   */
  void write(ByteString bytes, Runnable written);

  /** Drops what the client has not read of a closed call, if anything. Other calls go on. */
  void reset();
}
