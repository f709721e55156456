package dev.palisade.client.internal.engine;

import dev.palisade.proto.kv.WatchRequest;
import dev.palisade.proto.kv.WatchResponse;

/** One stream of watches to one node. */
public interface ChangeStream {
  /** Gets the events of a stream. */
  interface Listener {
    /** The stream reached its node. */
    void ready();

    void received(WatchResponse response);

    /**
     * The stream ended; nothing follows.
     *
     * @param reason in one line, for people
     */
    void ended(String reason);

    /** The stream ended, because TLS or the roles keep this client from the node. */
    default void rejected(String reason) {
      ended(reason);
    }
  }

  /** Opens streams. */
  interface Opener {
    /** A stream to host:port, to be started by the caller. */
    ChangeStream create(String endpoint);
  }

  /** Opens the stream; the listener gets {@code ready} or {@code ended}. */
  void start(Listener listener);

  void send(WatchRequest request);

  /** Ends the stream at once; the listener gets nothing more. */
  void cancel(String reason);
}
