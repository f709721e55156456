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

  private final PeerLink link;
  private volatile boolean wasUsed;
  private boolean awaitsReceipt;
  private long askedNanos;
  private long framesHeard;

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
    if (awaitsReceipt && nowNanos - askedNanos > PATIENCE_NANOS) {
      awaitsReceipt = false;
      link.reset(PATIENCE_NANOS, "no receipt for forwarded calls");
    } else if (!awaitsReceipt && wasUsed) {
      wasUsed = false;
      awaitsReceipt = true;
      askedNanos = nowNanos;
      framesHeard = link.framesHeard();
      link.sendInAnyCase(RECEIPT);
    }
  }
}
