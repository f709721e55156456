package dev.palisade.raft.transport;

import com.google.protobuf.ByteString;
import dev.palisade.proto.raft.PeerFrame;
import java.util.concurrent.TimeUnit;

/**
 * The link that carries forwarded calls and their answers to one peer. Raft's own messages prove
 * nothing about its connection, so while it is in use, it asks the peer for receipts, and
 * reconnects if they stop. Thread-safe, but one thread at a time calls {@link #check}.
 */
final class CallLink {
  /** Asks for a receipt, and is one. */
  static final PeerFrame RECEIPT = PeerFrame.newBuilder().setCalls(ByteString.EMPTY).build();

  /** The receipt may have to wait behind megabytes. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long MOST_PATIENCE_NANOS = 16 * PATIENCE_NANOS;

  /** The patience is back at its first value once no receipt has been late for this long. */
  private static final long CALM_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final PeerLink link;
  private volatile boolean wasUsed;
  private boolean awaitsReceipt;
  private long askedNanos;
  private long framesHeard;

  /** Doubles with each reset: on a narrow line, a large call would otherwise never arrive. */
  private long patienceNanos = PATIENCE_NANOS;

  private long lateNanos;

  CallLink(PeerLink link) {
    this.link = link;
  }

  PeerLink link() {
    return link;
  }

  void send(ByteString bytes) {
    wasUsed = true;
    link.sendInAnyCase(PeerFrame.newBuilder().setCalls(bytes).build());
  }

  /** Call it about twice a second. */
  void check(long nowNanos) {
    awaitsReceipt &= link.framesHeard() == framesHeard;
    long waitedNanos = awaitsReceipt ? nowNanos - askedNanos : 0;
    if (waitedNanos > PATIENCE_NANOS) {
      lateNanos = nowNanos;
    } else if (nowNanos - lateNanos > CALM_NANOS) {
      patienceNanos = PATIENCE_NANOS;
    }
    if (waitedNanos > patienceNanos) {
      awaitsReceipt = false;
      if (link.reset(0, "no receipt for forwarded calls")) {
        patienceNanos = Math.min(2 * patienceNanos, MOST_PATIENCE_NANOS);
      }
    } else if (!awaitsReceipt && wasUsed) {
      wasUsed = false;
      awaitsReceipt = true;
      askedNanos = nowNanos;
      framesHeard = link.framesHeard();
      link.sendInAnyCase(RECEIPT);
    }
  }
}
