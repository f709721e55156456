package dev.palisade.client.internal.engine;

import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.ResultBatch;

/** One {@code Execute} stream: it sends batches of operations and receives results in any order. */
public interface OperationStream {
  /** Receives the events of a stream. */
  interface Listener {
    /** The stream has reached its node and accepts another batch. */
    void ready();

    void received(ResultBatch results);

    /**
     * The stream ended; no further event follows. Batches that were sent may or may not have
     * arrived.
     *
     * @param reason one line of text for people
     */
    void ended(String reason);
  }

  /** Opens the stream; then the listener's {@code ready} or {@code ended} is called. */
  void start(Listener listener);

  /** Whether another batch would be sent soon. */
  boolean isReady();

  void send(OperationBatch batch);

  /** Sends nothing more; results still arrive. */
  void halfClose();

  /** Ends the stream at once, even if calls wait on it. */
  void cancel(String reason);
}
