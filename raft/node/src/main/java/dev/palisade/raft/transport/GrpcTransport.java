package dev.palisade.raft.transport;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import dev.palisade.raft.Endpoint;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Roster;
import dev.palisade.raft.core.Message;
import dev.palisade.raft.detect.Beat;
import dev.palisade.raft.detect.LinkErrors;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Job.Stop;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.jobs.Worker;
import dev.palisade.raft.log.Wal;
import dev.palisade.raft.replica.roster.RosterMessage;
import dev.palisade.raft.replica.spi.SnapshotMessage;
import dev.palisade.raft.replica.spi.StateReport;
import dev.palisade.raft.replica.spi.TracedEntry;
import dev.palisade.raft.replica.spi.Transport;
import io.grpc.ManagedChannel;
import io.grpc.ServerServiceDefinition;
import io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Links to all peers over gRPC. Each peer has four, on separate connections: one for votes, entries
 * and answers, one for heartbeats, one for forwarded calls, one for snapshots. The set of peers may
 * change. A former peer keeps its links for a while, since it may have to learn of its removal. If
 * a node that is not a peer connects, this node connects back only when the replica has an answer
 * for it, and only to a few such nodes at a time. Thread-safe.
 */
public final class GrpcTransport implements Transport, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(GrpcTransport.class);
  private static final int ROUND_MILLIS = 500;

  static final Job LINKS = Job.periodic("links", ROUND_MILLIS, REPORT).atStop(Stop.interrupt(0));

  /** The largest frame: one entry of the largest size, with some room. */
  public static final int MAX_FRAME_BYTES = 16 << 20;

  /**
   * If a peer does not answer for this long, it gets a new connection, because TCP may wait for
   * minutes after lost packets.
   */
  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** An address gets this long before another is tried; a busy machine shakes hands slowly. */
  private static final long OTHER_ADDRESS_NANOS = TimeUnit.SECONDS.toNanos(20);

  /** Links to a node that is not a peer are closed this long after its last message. */
  private static final long STRANGER_NANOS = TimeUnit.SECONDS.toNanos(60);

  /**
   * The addresses of all nodes.
   *
   * @param featureLevel the highest level that this program supports
   * @param own the address of this node for its peers, host:port
   * @param peers the peers' endpoints, without this node's own
   */
  public record Addresses(
      long clusterId,
      NodeId self,
      int featureLevel,
      String own,
      Map<NodeId, InetSocketAddress> peers) {}

  /** How many nodes that are not peers may have links. */
  private static final int MOST_STRANGERS = 8;

  private final PeerChannels channels;
  private final LinkIdentity identity;
  private final LinkSchemes schemes;
  private volatile @Nullable Membership members;
  private volatile long folder = Roster.UNKNOWN_FOLDER;
  private final NonMemberAddresses strangers = new NonMemberAddresses();
  private final PeerLink.Shared shared;
  private final Announcements announcements;
  private final InboundStreams inbound = new InboundStreams(this::isWanted);
  private final UnknownPeers unknown;
  private final FirstLinks firstLinks = new FirstLinks();

  /** Gets the peers whose processes have ended; unset before {@link #service}. */
  private volatile Consumer<NodeId> gone = _ -> {};

  private final ConcurrentSkipListMap<NodeId, PeerLinks> peers = new ConcurrentSkipListMap<>();

  private final CallLinks calls = new CallLinks(peers::get);

  /** The nodes with links. Replaced as a whole, with this lock held. */
  private volatile Set<NodeId> wanted;

  /** Their addresses, as of the last {@link #reach}. Guarded by this. */
  private Map<NodeId, InetSocketAddress> logged;

  /** Guarded by this. */
  private boolean isConnecting;

  /** Guarded by this. */
  private boolean isClosed;

  /**
   * Advances only by rounds of the timer, so this node's own pauses are no silence of its peers.
   */
  private final AtomicLong awakeNanos = new AtomicLong();

  private final Jobs jobs;
  private final Worker timer;

  /**
   * Creates links that are not connected yet.
   *
   * @param eventLoops the network threads to use; the caller ends them
   */
  public GrpcTransport(
      Addresses addresses, Wal wal, EventLoopGroup eventLoops, PeerSecurity security, Jobs ofNode) {
    jobs = ofNode.group();
    CatchUpReads catchUp = new CatchUpReads(jobs);
    timer = jobs.start(LINKS);
    EndedPeers endedPeers =
        new EndedPeers(jobs, this::addressOf, inbound::isOpenOf, peer -> gone.accept(peer));
    channels = new PeerChannels(security, eventLoops);
    schemes = new LinkSchemes(security.rules());
    identity =
        new LinkIdentity(
            addresses.clusterId(),
            addresses.self(),
            addresses.own(),
            security.rules().own(),
            addresses.featureLevel(),
            () -> folder,
            new SecureRandom().nextLong());
    shared =
        new PeerLink.Shared(
            identity, wal, timer, catchUp, endedPeers::suspect, LinkAttempts.GREETING_MILLIS);
    announcements = new Announcements(addresses.self(), this::isWanted);
    wanted = new TreeSet<>(addresses.peers().keySet());
    logged = Map.copyOf(addresses.peers());
    unknown = new UnknownPeers(addresses.clusterId(), addresses.peers(), this::linksToMembers);
    addresses.peers().forEach(this::open);
  }

  LinkSchemes schemes() {
    return schemes;
  }

  public CallLinks calls() {
    return calls;
  }

  public Announcements announcements() {
    return announcements;
  }

  /** Sets the id of this node's data folder; call it before the first connection. */
  public void folder(long id) {
    folder = id;
  }

  /** Sets the configuration that has the names of the peers; call it before {@link #reach}. */
  public void members(Membership now) {
    members = now;
  }

  /** Null for a member without a name; empty if the name is not known. */
  private @Nullable String nameOf(NodeId node) {
    Membership now = members;
    if (now == null || !now.isMember(node)) {
      return "";
    }
    return now.profileOf(node) instanceof MemberProfile profile ? profile.name() : null;
  }

  private Map<NodeId, PeerLinks> linksToMembers() {
    Map<NodeId, PeerLinks> links = new TreeMap<>(peers);
    links.keySet().retainAll(wanted);
    return links;
  }

  boolean isRetired(NodeId node) {
    return members instanceof Membership now && now.isRetired(node) && !now.isMember(node);
  }

  /** Whether peers may still look for this id at this node's address. */
  boolean isPredecessor(NodeId node) {
    Membership now = members;
    return now != null
        && (now.isRetired(node)
            || (now.addresses().get(node) instanceof MemberAddress address
                && address.profile() != null
                && Endpoint.isSame(address.peer(), identity.address())));
  }

  /**
   * Sets the current peers.
   *
   * @param addresses their addresses, without this node's own
   * @param listed the schemes of those that have URLs
   */
  public synchronized void reach(
      Map<NodeId, InetSocketAddress> addresses, Map<NodeId, PeerScheme> listed) {
    schemes.list(listed);
    wanted = new TreeSet<>(addresses.keySet());
    logged = Map.copyOf(addresses);
    followMoves();
  }

  private synchronized void followMoves() {
    logged.forEach((node, address) -> open(node, addressToDial(node, address)));
  }

  /**
   * A named member can get another address. It moves there only later, and a node that lags can
   * learn of it only over a link that works. So such a link stays, and one that is down alternates
   * between the address in the log and the one that the member announces.
   */
  private InetSocketAddress addressToDial(NodeId node, InetSocketAddress inLog) {
    PeerLinks links = peers.get(node);
    InetSocketAddress announced = announcements.locationOf(node);
    if (links == null || announced == null) {
      return inLog;
    }
    boolean isRefused = links.heartbeat().errors().cause() == LinkErrors.Cause.REFUSED;
    if (links.heartbeat().downNanos() < (isRefused ? SILENCE_NANOS : OTHER_ADDRESS_NANOS)) {
      return links.address();
    }
    return links.address().equals(inLog) ? announced : inLog;
  }

  /** Links that work keep their scheme: they may have to commit the peer's new URL. */
  private @Nullable PeerScheme schemeToDial(NodeId node, @Nullable PeerLinks existing) {
    if (existing == null || !isConnecting) {
      return schemes.choose(node, null);
    }
    return existing.haveFailed() ? schemes.choose(node, existing.seen()) : existing.scheme();
  }

  private synchronized void adviseOnSchemes() {
    logged.forEach(
        (node, address) -> {
          PeerLinks links = peers.get(node);
          schemes.advise(
              node,
              address.getHostString() + ":" + address.getPort(),
              links == null ? null : links.seen());
        });
  }

  /**
   * Opens links to this address unless they exist, and closes those with an earlier address or
   * scheme.
   */
  private synchronized void open(NodeId node, InetSocketAddress address) {
    PeerLinks before = peers.get(node);
    PeerLinks existing = before != null && before.address().equals(address) ? before : null;
    PeerScheme scheme = schemeToDial(node, existing);
    if (isClosed || existing != null && existing.scheme() == scheme) {
      return;
    }
    if (scheme == null) {
      if (before != null) {
        peers.remove(node);
        before.close();
      }
      return;
    }
    PeerLinks peer;
    PeerTraffic traffic = before == null ? new PeerTraffic() : before.traffic();
    Supplier<ManagedChannel> channel =
        () -> channels.to(node, () -> nameOf(node), address, scheme, traffic);
    try {
      peer =
          new PeerLinks(
              address,
              scheme,
              new PeerLink(node, PeerLink.Kind.REPLICATE, channel.get(), shared),
              new PeerLink(node, PeerLink.Kind.HEARTBEAT, channel.get(), shared),
              new CallLink(new PeerLink(node, PeerLink.Kind.CALLS, channel.get(), shared)),
              new SnapshotLink(node, channel.get(), identity),
              new Silence(SILENCE_NANOS),
              new AtomicLong(System.nanoTime()),
              traffic);
    } catch (RuntimeException e) {
      // Addresses were checked before. If one is refused here nevertheless, its link stays down.
      LOG.error("no link to {}: {} cannot be dialled", node, address, e);
      return;
    }
    peer.calls().link().whenReady(calls::ready);
    peers.put(node, peer);
    if (before != null) {
      before.close();
    }
    if (isConnecting) {
      peer.connect();
    }
  }

  /**
   * Remembers the address of a node that is not a peer yet, or no longer is one. This node connects
   * to it only when the replica has a message for it.
   */
  void greeted(NodeId node, String address) {
    PeerLinks known = peers.get(node);
    if (known != null) {
      known.peerIsUp();
    }
    if (!peers.containsKey(node) && Endpoint.defectOf(address) == null) {
      strangers.greeted(node, address);
    }
  }

  /** The links to a node; null if there are none and none may be opened. */
  private @Nullable PeerLinks linked(NodeId to) {
    PeerLinks peer = peers.get(to);
    return peer == null ? openToStranger(to) : peer;
  }

  private synchronized @Nullable PeerLinks openToStranger(NodeId node) {
    String address = strangers.addressOf(node);
    if (address == null || !makeRoom()) {
      return peers.get(node);
    }
    Endpoint endpoint = Endpoint.parse(address);
    open(node, InetSocketAddress.createUnresolved(endpoint.host(), endpoint.port()));
    return peers.get(node);
  }

  /**
   * Makes room for links to one more node that is not a peer, if necessary by closing those to a
   * silent one. Returns false if there is none.
   */
  private boolean makeRoom() {
    List<NodeId> dialled = new ArrayList<>(peers.keySet());
    dialled.removeAll(wanted);
    if (dialled.size() < MOST_STRANGERS) {
      return true;
    }
    long now = System.nanoTime();
    for (NodeId node : dialled) {
      PeerLinks peer = peers.get(node);
      if (peer != null && now - peer.heardAt().get() > SILENCE_NANOS) {
        peers.remove(node);
        peer.close();
        return true;
      }
    }
    return false;
  }

  /** The service for the peers of this node; the listener gets their messages. */
  public ServerServiceDefinition service(PeerListener listener) {
    gone = listener::gone;
    CertifiedPeer certified =
        new CertifiedPeer(channels.security(), unknown, this::confirmedAddressOf, this::nameOf);
    return PeerGuard.around(new PeerService(identity, this, inbound, certified, listener));
  }

  void received(NodeId from, long bytes) {
    PeerLinks peer = peers.get(from);
    if (peer != null) {
      peer.traffic().received(bytes);
    }
  }

  /** Comes before the listener gets the message. */
  void heard(NodeId from, Message message) {
    PeerLinks peer = peers.get(from);
    if (peer != null) {
      if (message instanceof Message.Answer) {
        peer.silence().answered();
      }
      peer.heardAt().lazySet(System.nanoTime());
      if (message instanceof Message.HeartbeatReply) {
        peer.heartbeat().answered();
      }
    }
  }

  /** The figures of the links to a node; null if there are none. */
  public @Nullable PeerFigures figures(NodeId node) {
    PeerLinks peer = peers.get(node);
    return peer == null ? null : peer.figures();
  }

  /** See {@link FirstLinks}. */
  public synchronized List<NodeId> awaitedPeers() {
    return firstLinks.awaited(awakeNanos.get(), this::isSettled);
  }

  private boolean isSettled(NodeId peer) {
    PeerLinks links = peers.get(peer);
    if (links == null || (members instanceof Membership now && !now.isVoter(peer))) {
      return true;
    }
    return inbound.isOpenOf(peer) ? links.heartbeat().downNanos() == 0 : links.haveFailed();
  }

  /** Null once there are no links to the node. */
  private @Nullable InetSocketAddress addressOf(NodeId node) {
    PeerLinks peer = peers.get(node);
    return peer == null ? null : peer.address();
  }

  /** Where a member answers, or else its address in the log; null for other nodes. */
  private synchronized @Nullable InetSocketAddress confirmedAddressOf(NodeId node) {
    PeerLinks links = peers.get(node);
    return isWanted(node) && links != null && links.heartbeat().downNanos() == 0
        ? links.address()
        : logged.get(node);
  }

  /**
   * Whether a node is in the newest configuration that this one knows. It takes no lock, because
   * {@link InboundStreams} asks with its own lock held, and {@link #awaitedPeers} takes both.
   */
  boolean isWanted(NodeId node) {
    return wanted.contains(node);
  }

  /** Opens the links. They reconnect by themselves until {@link #close}. */
  public synchronized void connect() {
    isConnecting = true;
    firstLinks.await(logged);
    peers.values().forEach(PeerLinks::connect);
    timer.repeat(Worker.once(this::resetSilent));
  }

  @Override
  public void send(NodeId to, Message message) {
    PeerLinks peer = linked(to);
    if (peer == null) {
      return;
    }
    boolean isAnswered =
        message instanceof Message.Append
            || message instanceof Message.Heartbeat
            || message instanceof Message.PreVote;
    if (isAnswered) {
      peer.silence().asked(awakeNanos.get());
    }
    boolean isHeartbeat =
        message instanceof Message.Heartbeat
            || message instanceof Message.HeartbeatReply
            || message instanceof Message.Outdated
            || message instanceof Message.Confirmed
            || message instanceof Message.ReadIndexRequest
            || message instanceof Message.ReadIndexReply;
    (isHeartbeat ? peer.heartbeat() : peer.replicate()).send(message);
  }

  @Override
  public void report(NodeId to, StateReport report) {
    PeerLinks peer = peers.get(to);
    if (peer != null) {
      peer.replicate().send(MessageCodec.encode(report));
    }
  }

  @Override
  public void trace(NodeId to, TracedEntry entry) {
    PeerLinks peer = peers.get(to);
    if (peer != null) {
      peer.replicate().trace(entry);
    }
  }

  @Override
  public void beat(NodeId to, Beat beat) {
    PeerLinks peer = peers.get(to);
    if (peer != null) {
      peer.heartbeat().send(announcements.attachTo(BeatCodec.encode(beat)));
    }
  }

  /** Sends a message about rosters; dropped if the link cannot send it, or the peer keeps none. */
  public void send(NodeId to, RosterMessage message) {
    PeerLinks peer = linked(to);
    if (peer != null) {
      peer.heartbeat().send(message);
    }
  }

  @Override
  public LinkErrors errors(NodeId to) {
    PeerLinks peer = peers.get(to);
    return peer == null ? LinkErrors.NONE : peer.errors();
  }

  @Override
  public void ask(NodeId to, SnapshotMessage.Question question) {
    sendAboutSnapshot(to, question);
  }

  @Override
  public void answer(NodeId to, SnapshotMessage.Answer answer) {
    sendAboutSnapshot(to, answer);
  }

  private void sendAboutSnapshot(NodeId to, SnapshotMessage message) {
    PeerLinks peer = linked(to);
    if (peer != null) {
      peer.snapshots().send(message);
    }
  }

  @Override
  public void close() {
    synchronized (this) {
      isClosed = true;
    }
    peers.values().forEach(PeerLinks::close);
    jobs.close();
  }

  /**
   * A connection that lost packets for a while may wait long before it sends again; a new one does
   * not. Only answers count, because a peer sends its own messages over its own connections, and
   * these prove nothing about this node's connections.
   */
  private void resetSilent() {
    long now = awakeNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(ROUND_MILLIS));
    peers.forEach(
        (node, peer) -> {
          long silentNanos = peer.silence().takeOverdueNanos(now);
          if (silentNanos > 0) {
            reset(node, peer, TimeUnit.NANOSECONDS.toMillis(silentNanos));
          }
          checkCalls(node, peer, now);
        });
    forgetStrangers(System.nanoTime());
    followMoves();
    adviseOnSchemes();
    var _ = awaitedPeers();
  }

  private static void reset(NodeId node, PeerLinks peer, long silentMillis) {
    String heartbeats = peer.heartbeat().state();
    String reason = "no answer for " + silentMillis + " ms; heartbeat link: " + heartbeats;
    try {
      peer.replicate().reset(SILENCE_NANOS, reason);
      peer.heartbeat().reset(SILENCE_NANOS, reason);
      peer.calls().link().reset(SILENCE_NANOS, reason);
    } catch (RuntimeException e) {
      // The other peers still get their turn.
      LOG.warn("could not make new connections to {}, {}", node, reason, e);
    }
  }

  private static void checkCalls(NodeId node, PeerLinks peer, long nowNanos) {
    try {
      peer.calls().check(nowNanos);
    } catch (RuntimeException e) {
      LOG.debug("could not check the link for calls to {}", node, e); // The next round does.
    }
  }

  private synchronized void forgetStrangers(long now) {
    peers
        .entrySet()
        .removeIf(
            each -> {
              PeerLinks links = each.getValue();
              // A member at its address would refuse each attempt with a warning.
              boolean isReplaced =
                  logged.containsValue(links.address())
                      && links.heartbeat().downNanos() > SILENCE_NANOS;
              boolean isOver =
                  !wanted.contains(each.getKey())
                      && now - links.heardAt().get()
                          > (isReplaced ? SILENCE_NANOS : STRANGER_NANOS);
              if (isOver) {
                links.close();
              }
              return isOver;
            });
  }
}
