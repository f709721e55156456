package dev.palisade.kv.edge.watch;

import dev.palisade.proto.kv.WatchResponse;

/**
 * Sends changes to the client that opened a stream of watches. Called only in turns that serve
 * clients, and never after the stream has ended.
 */
public interface WatchSink {
  /**
   * Whether the transport accepts another message now; if not, {@link WatchStream#ready} follows.
   */
  boolean isReady();

  /** Whether its watches end when this node reports no quorum. Otherwise they wait for one. */
  default boolean needsLeader() {
    return true;
  }

  void send(WatchResponse response);

  /** Requests this many more messages from the client. */
  void request(int messages);

  /** Ends the stream after everything was sent. */
  void complete();

  /** Ends the stream because the client sent something invalid. */
  void refuse(String why);
}
