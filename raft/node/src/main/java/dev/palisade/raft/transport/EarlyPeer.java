package dev.palisade.raft.transport;

import dev.palisade.raft.NodeId;
import io.grpc.Status;

/**
 * Whether a peer runs a program from before 0.1.0. Such a program applies entries by other rules
 * and has other snapshots, so the two nodes exchange nothing but greetings and beats.
 *
 * <p>Its Hello is the same as that of 0.1.0. But it does not know beats, and closes the stream at
 * the first one. Until then, for a fraction of a second, it is served like any peer. Thread-safe.
 */
final class EarlyPeer {
  /** How that program answers a frame that it does not know. On the wire: never reword. */
  private static final String UNKNOWN_FRAME = "a frame without a message: BODY_NOT_SET";

  /** A peer that takes this many beats without that answer runs another program now. */
  private static final int BEATS_TO_TRUST = 25;

  /** 0 while nothing says that it is early. */
  private volatile int beatsUntilTrusted;

  /** Why a peer is refused, for the logs of both nodes. */
  static String refusalOf(NodeId peer) {
    return peer
        + " runs a program from before 0.1.0, which cannot share a cluster with later ones; upgrade"
        + " all nodes together, and convert their data";
  }

  boolean isEarly() {
    return beatsUntilTrusted > 0;
  }

  synchronized void beatWasSent() {
    beatsUntilTrusted = Math.max(0, beatsUntilTrusted - 1);
  }

  /** The stream that carries the beats ended with an error. */
  synchronized void streamEnded(Status status) {
    if (status.getCode() == Status.Code.DATA_LOSS
        && UNKNOWN_FRAME.equals(status.getDescription())) {
      beatsUntilTrusted = BEATS_TO_TRUST;
    }
  }
}
