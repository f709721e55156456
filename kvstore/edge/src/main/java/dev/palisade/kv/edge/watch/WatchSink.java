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

  /** Even then they wait this long for a leader. */
  default long leastLeaderWaitNanos() {
    return 0;
  }

  /** Whether it takes progress marks that it has not asked for. */
  default boolean wantsProgress() {
    return true;
  }

  /** How it writes the events of a watch at a revision. The answer must not change. */
  default EventEncoding encodingOf(long watch, long revision) {
    return EventEncoding.NATIVE;
  }

  /**
   * The fragments that follow are for a watch that takes none, and must reach the client as one
   * message. Each is a response of its own. If the end of the watch comes in place of one, the
   * stream must fail.
   *
   * @param eventBytes of all their events, in the watch's encoding
   */
  void joinFragments(long eventBytes);

  void send(WatchResponse response);

  /** Requests this many more messages from the client. */
  void request(int messages);

  /** Ends the stream after everything was sent. */
  void complete();

  /** Ends the stream because the client sent something invalid. */
  void refuse(String why);
}
