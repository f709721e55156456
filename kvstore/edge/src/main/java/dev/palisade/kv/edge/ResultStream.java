package dev.palisade.kv.edge;

import dev.palisade.proto.kv.ResultBatch;

/**
 * Sends results to the client that opened a stream. Called only in turns that serve clients, and
 * never after the stream has ended.
 */
public interface ResultStream {
  /** Whether the client relies on the order of the mutations in a batch. */
  default boolean needsOrder() {
    return true;
  }

  /**
   * Whether the transport accepts another message now; if not, {@link ClientStream#ready} follows.
   */
  boolean isReady();

  void send(ResultBatch results);

  /** Requests this many more batches of operations from the client. */
  void request(int batches);

  /** Ends the stream after every operation was answered. */
  void complete();

  /** Ends the stream because the client sent something invalid. */
  void refuse(String why);
}
