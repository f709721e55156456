package dev.palisade.raft.transport;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import dev.palisade.raft.NodeId;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Job.Stop;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.jobs.Worker;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that a peer's process has ended by three signs: a link to it broke, no stream from it is
 * left, and its port refuses a new connection. However a process ends, its operating system causes
 * all three at once, so this takes only milliseconds. A paused process, a machine without power and
 * a broken network link give no such sign; only a timeout detects them. A port may also refuse
 * connections for other reasons, so the result is only a hint. Thread-safe.
 */
final class EndedPeers {
  private static final Logger LOG = LoggerFactory.getLogger(EndedPeers.class);

  /** Resolving a name may take seconds, and connecting may take until the timeout. */
  private static final Job JOB = Job.parallel("suspect", REPORT).atStop(Stop.interrupt(0));

  /**
   * Pauses between attempts, in ms: the connections and the port of a process close one after the
   * other.
   */
  private static final int[] PAUSES_MILLIS = {0, 3, 5, 10, 20, 40, 80};

  private static final int LOOKS_AT_STREAMS = 40;
  private static final int LOOK_MILLIS = 4;

  /** If a port neither accepts nor refuses for this long, it proves nothing. */
  private static final int CONNECT_MILLIS = 250;

  private final Function<NodeId, @Nullable InetSocketAddress> addresses;
  private final Predicate<NodeId> hasStreams;
  private final Consumer<NodeId> gone;
  private final Set<NodeId> suspected = ConcurrentHashMap.newKeySet();
  private final Worker threads;

  /**
   * @param addresses where a peer listens; null if it is no longer a peer
   * @param hasStreams whether a peer has streams open to this node
   * @param gone gets the peer, on a thread of this object
   */
  EndedPeers(
      Jobs jobs,
      Function<NodeId, @Nullable InetSocketAddress> addresses,
      Predicate<NodeId> hasStreams,
      Consumer<NodeId> gone) {
    this.addresses = addresses;
    this.hasStreams = hasStreams;
    this.gone = gone;
    threads = jobs.start(JOB);
  }

  /** A link to this peer broke: starts to look for the other two signs. Does not wait. */
  void suspect(NodeId peer) {
    if (suspected.add(peer)) {
      threads.execute(() -> look(peer));
    }
  }

  private void look(NodeId peer) {
    Thread.currentThread().setName("suspect-" + peer);
    try {
      for (int pause : PAUSES_MILLIS) {
        Thread.sleep(pause);
        InetSocketAddress address = addresses.apply(peer);
        if (address == null) {
          return;
        }
        if (refuses(address) && streamsEnd(peer)) {
          LOG.info("the process of {} has ended: {} refuses connections", peer, address);
          gone.accept(peer);
          return;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      suspected.remove(peer);
    }
  }

  /** A node that is catching up reads much before it finds the end of a stream. */
  private boolean streamsEnd(NodeId peer) throws InterruptedException {
    for (int look = 0; look < LOOKS_AT_STREAMS; look++) {
      if (!hasStreams.test(peer)) {
        return true;
      }
      Thread.sleep(LOOK_MILLIS);
    }
    return false;
  }

  private static boolean refuses(InetSocketAddress address) {
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(address.getHostString(), address.getPort()), CONNECT_MILLIS);
      return false;
    } catch (ConnectException e) {
      return String.valueOf(e.getMessage()).contains("refused");
    } catch (IOException e) {
      return false; // A timeout or an unreachable host: the process may still run.
    }
  }
}
