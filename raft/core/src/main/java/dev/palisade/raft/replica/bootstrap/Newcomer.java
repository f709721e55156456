package dev.palisade.raft.replica.bootstrap;

import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.MemberProfile;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.bootstrap.PeerState.Foreign;
import dev.palisade.raft.replica.bootstrap.PeerState.Founding;
import dev.palisade.raft.replica.bootstrap.PeerState.Preparing;
import dev.palisade.raft.replica.bootstrap.PeerState.Running;
import dev.palisade.raft.replica.bootstrap.PeerState.Silent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node without ids. Its driver keeps asking all {@link #peers} for their state, and this class
 * decides from the last answers. Not thread-safe.
 *
 * <ul>
 *   <li>N1: it decides nothing until all peers have answered, or a majority has for a while.
 *   <li>N2: it never takes an id that a peer has said to have run, or to be removed.
 *   <li>N3: a founder enters only a cluster with its own charter.
 *   <li>N4: it founds no empty cluster while it knows of a peer that has data and counts on it. A
 *       founder without peers first listens whether one calls.
 *   <li>N5: if its cluster {@link #replacesLostMembers}, it founds it only while all founders
 *       answer, and an {@link ArchiveCheck} allows it.
 * </ul>
 */
public final class Newcomer {
  /** Three times as long as a peer waits at most between two attempts to connect. */
  public static final long PATIENCE_NANOS = 3_000_000_000L;

  /** For a peer that seems to run: on a busy machine, the first handshake takes many seconds. */
  static final long LONG_PATIENCE_NANOS = 30_000_000_000L;

  /** Limits what strangers can make this node remember and dial. */
  private static final int MOST_PEERS = 2 * Membership.MOST_MEMBERS;

  private static final Decision WAIT = new Decision.Wait();

  private final MemberAddress own;

  /** The peers of the settings or of the charter. */
  private final List<String> listed;

  /** Null for a node that joins. */
  private final @Nullable IdAgreement agreement;

  private final boolean needsAll;
  private final TreeSet<String> peers = new TreeSet<>();
  private final TreeMap<String, PeerState> answers = new TreeMap<>();

  /** Also has the failures that {@link #answered} keeps out of the answers. */
  private final TreeMap<String, PeerState> latest = new TreeMap<>();

  private final TreeMap<String, Long> calledAtNanos = new TreeMap<>();

  /** Null unless the cluster replaces lost members. */
  private @Nullable Claim claim;

  private ArchiveCheck backup = ArchiveCheck.none();
  private boolean isClaiming;
  private boolean wasDialled;
  private @Nullable Long majoritySinceNanos;
  private @Nullable Long refusedSinceNanos;

  private Newcomer(
      MemberAddress own,
      Collection<MemberAddress> members,
      @Nullable IdAgreement agreement,
      boolean needsAll) {
    this.own = own;
    this.agreement = agreement;
    this.needsAll = needsAll;
    members.forEach(this::expect);
    listed = List.copyOf(peers);
  }

  /** An empty node that has been added to the cluster of these members. */
  public static Newcomer joining(MemberAddress own, Collection<MemberAddress> members) {
    return new Newcomer(own, members, null, false);
  }

  /**
   * A founder.
   *
   * @param vote as it was last saved
   * @param needsAll whether voting begins only when all members have come with the same charter
   * @param random another number at each start
   * @param save makes a vote durable before it returns
   */
  public static Newcomer founding(
      Founding vote, boolean needsAll, long random, Consumer<Founding> save) {
    SortedMap<NodeId, MemberAddress> members = vote.charter().members().addresses();
    return new Newcomer(
        Objects.requireNonNull(members.get(vote.node())),
        members.values(),
        new IdAgreement(vote, random, save),
        needsAll);
  }

  /** Makes this a node of a cluster that replaces its lost members. Call it first. */
  public Newcomer replacesLostMembers(Applicant self, ArchiveCheck check) {
    claim = new Claim(self);
    backup = check;
    if (agreement != null) {
      agreement.needAllPromises();
    }
    return this;
  }

  /** What it sends with each question; null while it asks for no id. A successor begins empty. */
  public @Nullable Applicant applicant() {
    return claim == null || hasData() ? null : claim.applicant();
  }

  /** What this node answers to its peers. */
  public PeerState state() {
    return agreement == null ? new Preparing(false) : agreement.vote();
  }

  /** The addresses to ask; their number only grows. */
  public List<String> peers() {
    return List.copyOf(peers);
  }

  /** A question to one of the {@link #peers} has ended. */
  public void answered(String peer, PeerState state) {
    latest.put(peer, state);
    if (state instanceof Silent
        && answers.get(peer) instanceof Running last
        && knowsThisAddress(last)) {
      return; // Keeps N2: what it said stays true.
    }
    answers.put(peer, state);
    if (state instanceof Running running && (concerns(running) || replaces(running))) {
      running.members().addresses().values().forEach(this::expect);
    }
  }

  /** The node with this address has called, so it may take this one for a member. */
  public void calledBy(String peer, long nowNanos) {
    if (!hasData()) {
      expect(new MemberAddress(peer, peer));
      if (peers.contains(peer)) {
        calledAtNanos.put(peer, nowNanos);
      }
    }
  }

  /** Somebody has connected to this node, and may still say who it is. */
  public void dialled() {
    wasDialled = true;
  }

  /** Call it after each answer, and several times a second. */
  public Decision decide(long nowNanos) {
    if (answers.size() < peers.size()) {
      return WAIT;
    }
    List<Running> running = all(Running.class).filter(this::concerns).toList();
    if (claim != null && !running.isEmpty()) {
      majoritySinceNanos = null;
      Decision claimed =
          claim.decide(running, answers, agreement == null ? null : agreement.vote(), nowNanos);
      isClaiming = claimed instanceof Decision.Wait;
      return claimed;
    }
    Decision decision =
        !running.isEmpty()
            ? enter(running, nowNanos)
            : agreement == null ? WAIT : found(agreement, nowNanos);
    // A peer may not have applied yet that this node was added.
    refusedSinceNanos = since(decision instanceof Decision.Refuse, refusedSinceNanos, nowNanos);
    return refusedSinceNanos == null || isLongAgo(refusedSinceNanos, nowNanos) ? decision : WAIT;
  }

  /** What is wrong with each peer with which this node cannot start, for the log. */
  public List<String> obstacles() {
    if (refusedSinceNanos != null) {
      return List.of(); // The refusal will say why.
    }
    List<String> all = new ArrayList<>();
    boolean claims = claim != null && all(Running.class).anyMatch(this::concerns);
    if (claim != null && claims && isClaiming) {
      all.add(claim.obstacle());
    } else if (majoritySinceNanos != null && backup.obstacle() instanceof String why) {
      all.add(why);
    }
    latest.forEach(
        (peer, state) -> {
          String obstacle = obstacleOf(state);
          if (obstacle != null && (!claims || !isNode(state))) {
            all.add(peer + " " + obstacle);
          }
        });
    if (agreement != null && listens() && wasDialled && peers.isEmpty()) {
      all.add(
          "an unknown program connects to the port for peers; if this node was a member of its cluster, stop the node before it founds an empty one");
    }
    if (claim != null
        && !claims
        && (agreement == null || answers.containsValue(new Preparing(false)))) {
      all.add(
          "no member with data answers. If all are empty, start them without join=true and initial-cluster-state=existing, so that they can restore or found their cluster");
    }
    if (agreement == null && peers.isEmpty()) {
      all.add("initial-cluster-state is 'existing', but initial-cluster names no other member");
    }
    return all;
  }

  private @Nullable String obstacleOf(PeerState state) {
    return switch (state) {
      case Silent(var why, _) -> "does not answer: " + why;
      case Foreign(var program) ->
          "is " + program + ", which cannot be in one cluster with Palisade";
      case Preparing(var hasData) ->
          hasData ? "is reading its data" : "is empty, and waits to join an existing cluster";
      case Founding founding ->
          agreement == null ? "has not founded its cluster yet" : differenceOf(founding.charter());
      case Running running -> differenceOf(running.charter());
    };
  }

  /** Null if there is none, or this node joins. */
  private @Nullable String differenceOf(@Nullable Charter other) {
    if (agreement == null || isOwn(other)) {
      return null;
    }
    return other == null
        ? "was restored, or began with other settings"
        : agreement.vote().charter().differenceOf(other);
  }

  /** Whether this node must enter that peer's cluster or stop. Other data makes another cluster. */
  private boolean concerns(Running peer) {
    return agreement == null
        || isOwn(peer.charter())
        || (claim != null && !hasData())
        || (!hasData() && idIn(peer) > 0 && !replaces(peer));
  }

  /** A new token for the same members asks for a new cluster, once that peer's has stopped. */
  private boolean replaces(Running peer) {
    return agreement != null
        && peer.charter() instanceof Charter other
        && agreement.vote().charter().differsOnlyInToken(other);
  }

  private Decision enter(List<Running> running, long nowNanos) {
    // Ids only rise, so the highest one of this address is its newest.
    Running newest = Collections.max(running, Comparator.comparingInt(this::idIn));
    String cluster = "the cluster of " + addressOf(newest);
    if (idIn(newest) == 0) {
      return new Decision.Refuse(cluster + " has no member at " + own.peer());
    }
    NodeId self = new NodeId(idIn(newest));
    for (Running peer : running) {
      boolean isUsed = peer.haveRun().contains(self) || peer.members().isRetired(self);
      if (isUsed && peer.clusterId() == newest.clusterId()) { // Keeps N2.
        return new Decision.Refuse(
            "%s knows that the member at %s has run before, or was removed; without its votes and its log it could lose acknowledged writes"
                .formatted(addressOf(peer), own.peer()));
      }
    }
    Charter charter = newest.charter();
    if (agreement != null && charter != null && !charter.members().isMember(self)) {
      return new Decision.Refuse(
          "the member at %s was added to %s, so it needs an empty folder and the initial-cluster-state 'existing'"
              .formatted(own.peer(), cluster));
    }
    String difference = differenceOf(charter);
    if (difference != null) { // Keeps N3.
      return new Decision.Refuse(
          "initial-cluster-state is 'new', but %s exists, and %s".formatted(cluster, difference));
    }
    boolean isFounder =
        charter != null && charter.members().isMember(self) && charter.hasData() == hasData();
    if (!isFounder && charter != null && wasVoterOf(charter, self)) {
      return new Decision.Refuse(
          "%s began with data that the member at %s should have too"
              .formatted(cluster, own.peer()));
    }
    Membership members = newest.members();
    if (!hasAskedEnough(answersMajorityOf(members), PATIENCE_NANOS, nowNanos)) {
      return WAIT;
    }
    if (charter != null && isFounder) {
      return new Decision.Start(new Identity(newest.clusterId(), self, charter.members(), charter));
    }
    return newest.joinAs(self);
  }

  /** A member without a name had been added to the data's earlier cluster, but never ran there. */
  private static boolean wasVoterOf(Charter charter, NodeId node) {
    MemberAddress address = charter.members().addresses().get(node);
    MemberProfile profile = address == null ? null : address.profile();
    return charter.members().isVoter(node) && profile != null && !profile.name().isEmpty();
  }

  private Decision found(IdAgreement agreement, long nowNanos) {
    List<Founding> founders = all(Founding.class).filter(each -> isOwn(each.charter())).toList();
    Founding vote = agreement.vote();
    boolean haveAllCome =
        founders.size() >= listed.size()
            || vote.promised() > 0
            || founders.stream().anyMatch(each -> each.promised() > 0);
    boolean mayVote = agreement.hasMajorityWith(founders) && (haveAllCome || !needsAll);
    boolean mayHearMore = (listens() && wasDialled) || all(Silent.class).anyMatch(Silent::mayRun);
    long patience = mayHearMore && !hasData() ? LONG_PATIENCE_NANOS : PATIENCE_NANOS;
    if (claim != null) { // Keeps N5.
      mayVote = listed.stream().allMatch(peer -> answers.get(peer) instanceof Founding);
    }
    if (!hasAskedEnough(mayVote && !wouldHideData(nowNanos), patience, nowNanos)) {
      return WAIT;
    }
    if (backup.instead(nowNanos) instanceof Decision other) {
      return other;
    }
    if (claim != null && founders.size() < listed.size()) {
      return WAIT;
    }
    OptionalLong id = agreement.step(founders, nowNanos);
    return id.isEmpty()
        ? WAIT
        : new Decision.Start(
            new Identity(id.getAsLong(), vote.node(), vote.charter().members(), vote.charter()));
  }

  /** Keeps N4. */
  private boolean wouldHideData(long nowNanos) {
    return !hasData()
        && answers.entrySet().stream()
            .anyMatch(each -> mayHaveData(each.getKey(), each.getValue(), nowNanos));
  }

  private boolean mayHaveData(String peer, PeerState state, long nowNanos) {
    Long called = calledAtNanos.get(peer);
    return switch (state) {
      case Silent _ -> called != null && !isLongAgo(called, nowNanos);
      case Foreign _ -> true;
      case Preparing(var hasData) -> hasData;
      // Such a peer may have restored sooner than this node. By N5, it still prevents an empty
      // cluster.
      case Founding founding ->
          founding.charter().hasData() && (claim == null || !listed.contains(peer));
      case Running running -> listed.contains(peer) || replaces(running);
    };
  }

  /** Keeps N1. */
  private boolean hasAskedEnough(boolean hasMajority, long patienceNanos, long nowNanos) {
    boolean hasHeardAll = !listens() && all(Silent.class).findAny().isEmpty();
    hasHeardAll &= claim == null || hasData(); // A member that was added later may still call.
    majoritySinceNanos = since(hasMajority, majoritySinceNanos, nowNanos);
    return majoritySinceNanos != null
        && (hasHeardAll || nowNanos - majoritySinceNanos >= patienceNanos);
  }

  private boolean listens() {
    return listed.isEmpty() && !hasData();
  }

  private boolean answersMajorityOf(Membership members) {
    long heard =
        members.voters().stream()
            .map(members.addresses()::get)
            .filter(
                each -> each != null && (each.overlaps(own) || isNode(answers.get(each.peer()))))
            .count();
    return 2 * heard > members.voters().size();
  }

  private static boolean isNode(@Nullable PeerState state) {
    return state != null && !(state instanceof Silent) && !(state instanceof Foreign);
  }

  private boolean knowsThisAddress(Running peer) {
    return concerns(peer) && idIn(peer) > 0 && peer.haveRun().contains(new NodeId(idIn(peer)));
  }

  /** The id of this node's address according to that peer; 0 if it has none. */
  private int idIn(Running peer) {
    return peer.idAt(own);
  }

  private String addressOf(Running peer) {
    return peers.stream().filter(each -> peer.equals(answers.get(each))).findFirst().orElseThrow();
  }

  private void expect(MemberAddress member) {
    if (!member.overlaps(own) && peers.size() < MOST_PEERS) {
      peers.add(member.peer());
    }
  }

  private boolean isOwn(@Nullable Charter charter) {
    return agreement != null && agreement.vote().charter().equals(charter);
  }

  private boolean hasData() {
    return agreement != null && agreement.vote().charter().hasData();
  }

  private <T extends PeerState> Stream<T> all(Class<T> kind) {
    return answers.values().stream().filter(kind::isInstance).map(kind::cast);
  }

  /** Since when a condition has held without a break; null if it does not hold. */
  private static @Nullable Long since(boolean holds, @Nullable Long before, long nowNanos) {
    return holds ? Objects.requireNonNullElse(before, nowNanos) : null;
  }

  private static boolean isLongAgo(long thenNanos, long nowNanos) {
    return nowNanos - thenNanos >= PATIENCE_NANOS;
  }
}
