package dev.palisade.client.internal.engine;

import dev.palisade.proto.kv.StatusResponse;

/** The connections to the nodes. All events come on the engine's thread. */
public interface Streams {
  /** Creates a stream to host:port; the caller starts it. */
  OperationStream create(String endpoint);

  /** Asks a node for its status; the listener gets one answer or one failure. */
  void askStatus(String endpoint, long timeoutMillis, StatusListener listener);

  /** Connects to a node that may lead later, unless there is a connection. */
  default void prepare(String endpoint) {}

  /** Whether a stream to this node would probably need no new connection. */
  default boolean isConnected(String endpoint) {
    return true;
  }

  /** Ends the connection to an endpoint and all its streams; the next use opens a new one. */
  void dropConnection(String endpoint);

  /** Receives the result of a status request. */
  interface StatusListener {
    void answered(StatusResponse status);

    /**
     * The node gave no answer.
     *
     * @param reason one line of text for people
     */
    void failed(String reason);

    /** The endpoint does not seem to be a client port, or only one side has TLS. */
    default void wrongPort(String hint) {
      failed(hint);
    }

    /** TLS or the roles keep this client from the node. */
    default void rejected(String reason) {
      failed(reason);
    }
  }
}
