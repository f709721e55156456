package dev.palisade.kv.etcd.call;

import com.google.protobuf.ByteString;

/**
 * Writes the long messages of one call to its client; a port. If the call is closed within a
 * message, the client must see a failure. Only for the thread that serves clients.
 */
public interface PieceSink {
  /**
   * Begins a message, which ends with its last byte. Its first write comes after all tasks that the
   * thread has now, so what the call has sent before is on its way by then.
   */
  void begin(int length);

  /**
   * Writes the next bytes; there is at least one write for a message.
   *
   * @param written runs once the connection has taken them; never if the client has left
   */
  void write(ByteString bytes, Runnable written);

  /** Drops what the client has not read of a closed call, if anything. Other calls go on. */
  void reset();
}
