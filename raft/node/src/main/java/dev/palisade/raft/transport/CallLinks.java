package dev.palisade.raft.transport;

import com.google.protobuf.ByteString;
import dev.palisade.raft.NodeId;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Carries the calls that followers forward, and their answers, as bytes that only the application
 * understands. They have connections of their own, so they delay no message of Raft. Frames may be
 * lost. Thread-safe; never blocks.
 */
public final class CallLinks {
  /** Called on network threads; must not block. */
  public interface Listener {
    /** A frame of a peer arrived, or of a former one: a leader confirms its own removal. */
    void received(NodeId from, ByteString bytes);

    /** A link may accept frames again. */
    void ready();
  }

  private final Function<NodeId, @Nullable PeerLinks> links;
  private volatile @Nullable Listener listener;

  CallLinks(Function<NodeId, @Nullable PeerLinks> links) {
    this.links = links;
  }

  /** Until this is called, frames that arrive are dropped. */
  public void listen(Listener now) {
    listener = now;
  }

  /** Whether the link to this node accepts a frame now. */
  public boolean isReady(NodeId to) {
    PeerLinks peer = links.apply(to);
    return peer != null && peer.calls().link().isReady();
  }

  /** Sends a frame that is not empty. The caller limits what waits, with {@link #isReady}. */
  public void send(NodeId to, ByteString bytes) {
    PeerLinks peer = links.apply(to);
    if (peer != null) {
      peer.calls().send(bytes);
    }
  }

  void received(NodeId from, ByteString bytes) {
    Listener told = listener;
    if (told != null && links.apply(from) != null) {
      told.received(from, bytes);
    }
  }

  void ready() {
    Listener told = listener;
    if (told != null) {
      told.ready();
    }
  }
}
