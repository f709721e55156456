package dev.palisade.client.internal.engine;

import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.NotLeaderDetail;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Maintains one link to the leader. It follows the hints of nodes, and searches if there is no hint
 * or the leader is silent.
 *
 * <p>An engine for renewals first takes a detour: it sends its calls to another node, which holds
 * them until there is a leader, and forwards them. That costs one stream, whereas a search costs
 * more questions the longer the election takes.
 */
final class LeaderTracker {
  /**
   * How many hints in a row are followed without a pause; if there are more, nodes are pointing at
   * each other.
   */
  private static final int REDIRECTS = 3;

  private static final long LONGEST_PAUSE_NANOS = 1_000_000_000;

  /** For so long after a failure, the nodes are busy with clients whose leases are running out. */
  static final long RUSH_NANOS = 12_000_000_000L;

  private static final long IDLE_REFRESH_NANOS = 60_000_000_000L;

  private final EngineSettings settings;
  private final Timers timers;
  private final RandomGenerator random;
  private final Streams streams;
  private final ClientEngine engine;
  private final KnownMembers members;
  private final Circuits circuits = new Circuits();
  private final SuspectedNodes suspected;

  private @Nullable Link current;

  /** Links that get no more calls but may still answer. */
  private final Set<Link> retiring = new LinkedHashSet<>();

  private @Nullable LeaderSearch search;

  /** The endpoint of the last leader, or where the next one is expected. */
  private String lastKnownLeader;

  /**
   * The term of the last leader that failed; a node that claims to lead this term may be that
   * leader.
   */
  private long doubtedTerm;

  /**
   * Whether the leader at {@link #lastKnownLeader} failed, so that the client must search before it
   * connects.
   */
  private boolean lost;

  private int redirects;

  /** The endpoint of the last detour. Until that ends, the engine takes no other one. */
  private @Nullable String detour;

  private long detourEndNanos;

  /** How often the idle client has lost the leader. */
  private long absences;

  /** When the first search since the last leader began; null while a leader is known. */
  private @Nullable Long missedSinceNanos;

  /** Grows until a node answers as leader. */
  private final Backoff searchBackoff;

  LeaderTracker(
      EngineSettings settings,
      Timers timers,
      RandomGenerator random,
      Streams streams,
      ClientEngine engine) {
    this.settings = settings;
    this.timers = timers;
    this.random = random;
    this.streams = streams;
    this.engine = engine;
    members = new KnownMembers(settings, timers, streams);
    suspected = new SuspectedNodes(timers);
    searchBackoff = new Backoff(random);
    lastKnownLeader = settings.endpoints().get(0);
  }

  @Nullable Link current() {
    return current;
  }

  /** Calls that need the leader must wait, because its endpoint is unknown. */
  boolean isSearching() {
    return search != null;
  }

  /** What keeps calls from the leader, as text for people; empty if unknown. */
  String describeProblem() {
    if (search != null) {
      return search.report();
    }
    return current != null && !current.open ? "connecting to " + current.endpoint : "";
  }

  boolean blamesAPort() {
    return search != null && search.blamesAPort();
  }

  /** Calls are waiting: makes sure that a link is being opened or a search is running. */
  void connect() {
    if (current != null || search != null) {
      return;
    }
    if (!lost) {
      connectTo(lastKnownLeader, doubtedTerm);
      return;
    }
    List<String> detours = detours(lastKnownLeader);
    if (engine.isIdle()) {
      engine.stayAway();
      followMembersWhileIdle(++absences);
    } else if (detours.isEmpty()) {
      search();
    } else {
      takeDetour(detours.get(random.nextInt(detours.size())));
    }
  }

  /** Otherwise all nodes that the client knows might be replaced before its next call. */
  private void followMembersWhileIdle(long absence) {
    timers.schedule(
        () -> {
          if (absence == absences && current == null && !engine.isClosed()) {
            members.refreshAtAnyNode();
            followMembersWhileIdle(absence);
          }
        },
        IDLE_REFRESH_NANOS + random.nextLong(IDLE_REFRESH_NANOS));
  }

  /** The nodes through which calls may go instead of this one. */
  private List<String> detours(String failed) {
    boolean isTooSoon = detour != null && timers.nanoTime() - detourEndNanos < 0;
    return !settings.isFrugal() || isTooSoon ? List.of() : members.connectedBeside(failed);
  }

  private void takeDetour(String endpoint) {
    members.refreshLater(random);
    detourEndNanos = timers.nanoTime() + RUSH_NANOS;
    detour = endpoint;
    connectTo(endpoint, doubtedTerm);
  }

  boolean isDetour(Link link, long nowNanos) {
    return link.endpoint.equals(detour) && nowNanos - detourEndNanos < 0;
  }

  private void connectTo(String endpoint, long term) {
    Link link = new Link(endpoint, streams.create(endpoint), timers, engine, this);
    link.term = term;
    circuits.tried(endpoint);
    current = link;
    link.start();
    timers.schedule(
        () -> {
          if (link == current && !link.open) {
            giveUpOpening(link);
          }
        },
        settings.connectMillis() * 1_000_000);
  }

  /**
   * Its connection may be nearly there, so that attempt continues during the search. But a sole
   * endpoint may be a load balancer, where only a new connection reaches another node.
   */
  private void giveUpOpening(Link link) {
    String why = "no connection within " + settings.connectMillis() + " ms";
    if (settings.endpoints().size() == 1) {
      cut(link, why);
    } else {
      link.abandon(why);
      engine.onBroken(link, why);
    }
  }

  /** Ends a link that hangs, and its connection, as if the connection had broken. */
  private void cut(Link link, String why) {
    link.abandon(why);
    streams.dropConnection(link.endpoint);
    engine.onBroken(link, why);
  }

  /** A link ended; its calls were already removed. */
  void onBroken(Link link) {
    retiring.remove(link);
    circuits.failed(link.endpoint);
    if (link == current) {
      current = null;
      lost = true;
      doubtedTerm = Math.max(doubtedTerm, link.term);
    }
  }

  /** A call on the link got an answer that only a leader gives. */
  void onLeaderAnswered(Link link) {
    if (link == current) {
      members.refresh(link.endpoint);
      missedSinceNanos = null;
    }
    if (link != current || (link.confirmed && search == null)) {
      return;
    }
    link.confirmed = true;
    circuits.works(link.endpoint);
    lastKnownLeader = link.endpoint;
    lost = false;
    redirects = 0;
    searchBackoff.reset();
    stopSearching();
  }

  /** The node refused a call because it does not lead or is stopping. */
  void onNotLeader(Link link, Error error) {
    if (link != current || search != null) {
      return;
    }
    link.confirmed = false;
    NotLeaderDetail hint = error.getNotLeader();
    String endpoint = hint.getLeaderEndpoint();
    if (redirects < REDIRECTS && HostAndPort.isValid(endpoint) && !endpoint.equals(link.endpoint)) {
      redirects++;
      moveTo(endpoint, hint.getTerm());
    } else {
      doubtedTerm = Math.max(doubtedTerm, link.term);
      search();
    }
  }

  /** Asks the other nodes if calls are waiting and the leader is silent. */
  void checkForSilence(long nowNanos) {
    Link link = current;
    if (link == null || search != null || !link.isSilent(nowNanos)) {
      return;
    }
    if (engine.isIdle()
        || (link.endpoint.equals(lastKnownLeader) && !detours(link.endpoint).isEmpty())) {
      String why = "no answer in time";
      link.abandon(why); // The connection stays, because the node may be only slow.
      engine.onBroken(link, why);
    } else {
      link.wasDoubted = true;
      doubtedTerm = Math.max(doubtedTerm, link.term);
      search();
    }
  }

  long silenceNanos() {
    return settings.leaderSilenceMillis() * 1_000_000;
  }

  /** No call is waiting, so there is no need for a search. */
  void rest() {
    if (search != null) {
      lost = true;
      stopSearching();
    }
  }

  /**
   * A tenth of the time without a leader, across all searches. In a long outage, the questions of
   * many clients would otherwise take the processors from the nodes that start.
   */
  long leastPauseNanos() {
    long missedNanos = missedSinceNanos == null ? 0 : timers.nanoTime() - missedSinceNanos;
    return Math.min(missedNanos / 10, LONGEST_PAUSE_NANOS);
  }

  private void search() {
    if (missedSinceNanos == null) {
      missedSinceNanos = timers.nanoTime();
    }
    members.prepareLater();
    search = new LeaderSearch(settings.connectMillis(), timers, random, streams, this);
    Set<String> endpoints = members.endpoints();
    endpoints.add(lastKnownLeader);
    if (engine.isFrugal()) {
      LeaderSearch inTurn = search;
      boolean hasLink = current != null;
      inTurn.startInTurn(inTurn(endpoints), doubtedTerm, searchBackoff.nextNanos());
      if (hasLink) {
        inTurn.askNext(); // A deposed leader may still claim to lead.
      }
    } else {
      search.start(endpoints, doubtedTerm, searchBackoff.nextNanos());
    }
  }

  /** Clients spread over the nodes. A node whose stream has ended comes last. */
  private List<String> inTurn(Set<String> endpoints) {
    List<String> order = new ArrayList<>(endpoints);
    Collections.rotate(order, random.nextInt(order.size()));
    order.remove(lastKnownLeader);
    order.add(current == null ? order.size() : 0, lastKnownLeader);
    return order;
  }

  /** A program waits now, so a search asks all nodes. */
  void hurry() {
    if (search != null) {
      search.hurry();
    }
  }

  void stopSearching() {
    if (search != null) {
      search.cancel();
      search = null;
    }
  }

  /** The search found that this endpoint leads. */
  void onFound(String endpoint, long term) {
    search = null;
    missedSinceNanos = null;
    redirects = 0;
    doubtedTerm = term;
    Link link = current;
    if (link != null && link.endpoint.equals(endpoint)) {
      link.term = term;
      link.lastProgressNanos = timers.nanoTime();
    } else {
      moveTo(endpoint, term);
    }
    engine.flush();
  }

  /** The search found that the nodes do not accept this client. */
  void onRejected(Error error) {
    engine.onRejected(error);
  }

  /** The search found a node that does not lead. It can still answer stale reads. */
  void onFollower(String endpoint) {
    if (current == null && engine.hasStaleRead()) {
      connectTo(endpoint, 0);
    }
  }

  /**
   * The node says that it is suspected. If it only serves this client's stale reads, they move to a
   * node that is not; a suspected leader hands over by itself.
   */
  void onSuspected(Link link) {
    suspected.add(link.endpoint);
    if (link != current || link.confirmed || link.leaderCalls > 0) {
      return;
    }
    for (String endpoint : suspected.without(members.endpoints())) {
      if (circuits.states().get(endpoint) != Circuits.State.OPEN) {
        moveTo(endpoint, 0);
        return;
      }
    }
    members.refresh(link.endpoint); // The settings may not name all members.
  }

  SuspectedNodes suspected() {
    return suspected;
  }

  Circuits circuits() {
    return circuits;
  }

  KnownMembers members() {
    return members;
  }

  private void moveTo(String endpoint, long term) {
    Link old = current;
    current = null;
    lastKnownLeader = endpoint;
    lost = false;
    connectTo(endpoint, term);
    if (old != null) {
      retire(old);
    }
  }

  /**
   * Lets the calls on a link get their answers. A node that no longer leads says so at once, while
   * a broken stream would leave their outcome unknown. If the node hangs, the link is ended after a
   * while.
   */
  private void retire(Link link) {
    String silence = "no answer within " + settings.leaderSilenceMillis() + " ms";
    if (link.isSilent(timers.nanoTime())) {
      cut(link, silence);
      return;
    }
    link.halfClose();
    retiring.add(link);
    timers.schedule(
        () -> {
          if (retiring.contains(link)) {
            cut(link, silence);
          }
        },
        silenceNanos());
  }
}
