package dev.palisade.kv.server.port;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.palisade.kv.edge.Edge;
import dev.palisade.kv.edge.forward.Peers;
import dev.palisade.proto.forward.ForwardFrame;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Shares;
import dev.palisade.raft.transport.CallLinks;
import dev.palisade.raft.transport.FieldLimit;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the edge to the links for forwarded calls. Frames are parsed on the thread that serves
 * clients, so that they do not delay heartbeats. A frame that is unreadable, or for which there is
 * no room, is dropped; the edge makes up for lost frames. Thread-safe.
 */
public final class PeerCalls implements Peers {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");

  private static final int FRAME_OVERHEAD_BYTES = 256;

  private final CallLinks links;
  private final Executor thread;
  private final ClientLoop clients;

  /** Bytes by the number of the peer. */
  private final Shares<Integer> waiting;

  /** A larger frame counts as this much, so that it fits the share of its peer. */
  private final long mostCountedBytes;

  /**
   * @param thread the one that serves clients
   * @param mostWaitingBytes of the frames that wait for it
   */
  public PeerCalls(CallLinks links, Executor thread, ClientLoop clients, long mostWaitingBytes) {
    waiting = new Shares<>(mostWaitingBytes);
    mostCountedBytes = mostWaitingBytes * 2 / 3;
    this.links = links;
    this.thread = thread;
    this.clients = clients;
  }

  /** From now on, the frames of other nodes go to this edge. */
  public void serve(Edge edge) {
    links.listen(
        new CallLinks.Listener() {
          @Override
          public void received(NodeId from, ByteString bytes) {
            if (waiting.take(from.value(), counted(bytes))) {
              clients.run(() -> take(from, bytes, edge));
            }
          }

          @Override
          public void ready() {
            soon(edge::peersReady);
          }
        });
  }

  private long counted(ByteString frame) {
    return Math.min(FRAME_OVERHEAD_BYTES + frame.size(), mostCountedBytes);
  }

  private void take(NodeId from, ByteString bytes, Edge edge) {
    waiting.giveBack(from.value(), counted(bytes));
    try {
      if (FieldLimit.allows(bytes, ForwardFrame.getDescriptor())) {
        edge.received(from, ForwardFrame.parseFrom(bytes));
      }
    } catch (InvalidProtocolBufferException e) {
      LOG.debug("dropping an unreadable frame of {}", from, e);
    }
  }

  @Override
  public boolean isReady(NodeId to) {
    return links.isReady(to);
  }

  @Override
  public void send(NodeId to, ForwardFrame frame) {
    links.send(to, frame.toByteString());
  }

  /** An event loop runs its tasks after it has read from all connections that have data. */
  @Override
  public void soon(Runnable work) {
    try {
      thread.execute(() -> clients.run(work));
    } catch (RejectedExecutionException stopped) {
      LOG.debug("the node has stopped, and forwards nothing more");
    }
  }
}
