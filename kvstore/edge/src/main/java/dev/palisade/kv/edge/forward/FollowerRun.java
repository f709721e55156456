package dev.palisade.kv.edge.forward;

import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.admission.Connections;
import dev.palisade.kv.edge.admission.ListOverhead;
import dev.palisade.proto.forward.ForwardFrame;
import dev.palisade.proto.forward.ForwardedAnswer;
import dev.palisade.raft.NodeId;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/**
 * One process of a follower as its leader sees it in one term: its attempts, the connections of its
 * clients, and the answers that wait for the link. Only for turns that serve clients, unless a
 * method says otherwise.
 */
final class FollowerRun {
  /** Further answers are dropped; the follower's probes make up for them. */
  private static final long MOST_ANSWER_BYTES = 4 << 20;

  private static final int ANSWER_OVERHEAD_BYTES = 128;

  /** Beyond this number, a new connection replaces an idle one. */
  private static final int MOST_CONNECTIONS = 2_048;

  /** As long as an eviction that a connection has announced is valid. */
  private static final long IDLE_NANOS = 60_000_000_000L;

  /** Stands for a client's connection to the follower; it holds no answers, so it never closes. */
  private static final class ClientOfFollower extends Connection {
    private static final Pattern NETWORK = Pattern.compile("[0-9a-f]{1,16}");

    private final String network;
    private long usedNanos;

    ClientOfFollower(String network, long nowNanos) {
      super(nowNanos);
      this.network = NETWORK.matcher(network).matches() ? network : "";
    }

    @Override
    public String network() {
      return network;
    }

    @Override
    public void close(String why) {}
  }

  private final NodeId node;
  private final long run;
  private final Peers peers;
  private final Connections connections;
  private final Slots slots = new Slots();

  /** By number, the least recently used first. */
  private final LinkedHashMap<Long, ClientOfFollower> clients = new LinkedHashMap<>();

  private final ArrayDeque<ForwardedAnswer> answers = new ArrayDeque<>();
  private final AtomicLong answerBytes = new AtomicLong();
  private boolean isFlushDue;

  FollowerRun(NodeId node, long run, Peers peers, Connections connections) {
    this.node = node;
    this.run = run;
    this.peers = peers;
    this.connections = connections;
  }

  NodeId node() {
    return node;
  }

  Slots slots() {
    return slots;
  }

  /** Each client of the follower gets the shares and the queues that it would get here. */
  Connection connection(long number, String network, long nowNanos) {
    ClientOfFollower client = clients.get(number);
    if (client == null) {
      dropIdle(nowNanos);
      client = new ClientOfFollower(network, nowNanos);
      connections.opened(client);
    }
    client.usedNanos = nowNanos;
    clients.putLast(number, client);
    return client;
  }

  /** The follower does not say when a connection ends. */
  void dropIdle(long nowNanos) {
    for (Iterator<ClientOfFollower> each = clients.values().iterator(); each.hasNext(); ) {
      ClientOfFollower client = each.next();
      if (clients.size() < MOST_CONNECTIONS && nowNanos - client.usedNanos < IDLE_NANOS) {
        return;
      }
      if (!client.isBusy()) {
        each.remove();
        connections.ended(client);
      }
    }
  }

  /** No further call of this process arrives. Those in flight are still answered. */
  void end() {
    clients.values().forEach(connections::ended);
    clients.clear();
  }

  /** Whether another answer may be built. Any thread. */
  boolean hasRoom() {
    return answerBytes.get() < MOST_ANSWER_BYTES;
  }

  /**
   * Takes room for an answer, which {@link #send} then needs; false if there is none. Any thread.
   */
  boolean reserve(ForwardedAnswer answer) {
    if (!hasRoom()) {
      return false;
    }
    answerBytes.addAndGet(bytesOf(answer));
    return true;
  }

  void send(ForwardedAnswer answer) {
    answers.addLast(answer);
    if (!isFlushDue) {
      isFlushDue = true;
      peers.soon(this::flush);
    }
  }

  void flush() {
    isFlushDue = false;
    while (!answers.isEmpty() && peers.isReady(node)) {
      ForwardFrame.Builder frame = ForwardFrame.newBuilder().setRun(run);
      long bytes = 0;
      while (!answers.isEmpty() && bytes < Forwarder.FRAME_BYTES) {
        bytes += bytesOf(answers.getFirst());
        frame.addAnswers(answers.removeFirst());
      }
      answerBytes.addAndGet(-bytes);
      peers.send(node, frame.build());
    }
  }

  private static long bytesOf(ForwardedAnswer answer) {
    return ANSWER_OVERHEAD_BYTES + answer.getSerializedSize() + ListOverhead.of(answer.getResult());
  }
}
