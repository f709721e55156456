package dev.palisade.kv.server.service;

import dev.palisade.kv.state.store.Store;
import java.io.IOException;

/** Turns the rows of a state into the messages of an API, on a thread that may wait. */
@FunctionalInterface
public interface StateEncoder<R> {
  /** Waits until the client has room for a message. No cursor may be open meanwhile. */
  @FunctionalInterface
  interface Sink<R> {
    void send(R message, int bytes) throws IOException;
  }

  /**
   * @param pause to call between rows; it throws once the client is gone
   */
  void encode(Store snapshot, Runnable pause, Sink<R> client) throws IOException;
}
