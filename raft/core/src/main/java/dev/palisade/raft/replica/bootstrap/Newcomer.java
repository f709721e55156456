package dev.palisade.raft.replica.bootstrap;

import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.replica.bootstrap.PeerState.Founding;
import dev.palisade.raft.replica.bootstrap.PeerState.Misdirected;
import dev.palisade.raft.replica.bootstrap.PeerState.Running;
import dev.palisade.raft.replica.bootstrap.PeerState.Silent;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A node without ids. Its driver keeps asking all {@link #peers} for their state, and its {@link
 * Mode} decides from the last answers. Not thread-safe.
 *
 * <ul>
 *   <li>N1: it decides nothing until all peers have answered, or a majority has for a while.
 *   <li>N2: it never takes an id that a peer has said to have run, or to be removed.
 *   <li>N3: a founder enters only a cluster with its own charter.
 *   <li>N4: it founds no empty cluster while it knows of a peer that has data and counts on it. A
 *       founder without peers first listens whether one calls.
 *   <li>N5: if its cluster {@link #replacesLostMembers}, it founds it only while all founders
 *       answer, and an {@link ArchiveCheck} allows it.
 *   <li>N6: an {@link Answer} counts once, and only for the peer that gives it.
 *   <li>N7: it votes for an empty cluster only after this process has heard every founder say that
 *       it is empty.
 * </ul>
 */
public final class Newcomer {
  /** Three times as long as a peer waits at most between two attempts to connect. */
  public static final long PATIENCE_NANOS = 3_000_000_000L;

  /** For a peer that seems to run: on a busy machine, the first handshake takes many seconds. */
  static final long LONG_PATIENCE_NANOS = 30_000_000_000L;

  private final PeerAnswers answers;
  private final Mode mode;

  private Newcomer(PeerAnswers answers, Mode mode) {
    this.answers = answers;
    this.mode = mode;
  }

  /** An empty node that has been added to the cluster of these members. */
  public static Newcomer joining(MemberAddress own, Collection<MemberAddress> members) {
    PeerAnswers answers = new PeerAnswers(own, members);
    return new Newcomer(answers, new PlainJoiner(answers));
  }

  /**
   * A founder.
   *
   * @param vote as it was last saved
   * @param needsAll whether founders with data also wait for all members; empty ones always do
   * @param random another number at each start
   * @param save makes a vote durable before it returns
   */
  public static Newcomer founding(
      Founding vote, boolean needsAll, long random, Consumer<Founding> save) {
    Collection<MemberAddress> members = vote.charter().members().addresses().values();
    PeerAnswers answers = new PeerAnswers(Objects.requireNonNull(vote.address()), members);
    Founders founders = new Founders(answers, new IdAgreement(vote, random, save));
    return new Newcomer(answers, new PlainFounder(answers, founders, needsAll));
  }

  /** The same node in a cluster that replaces its lost members. Use it in place of this one. */
  public Newcomer replacesLostMembers(Applicant self, ArchiveCheck check) {
    Claim claim = new Claim(self, answers);
    return new Newcomer(
        answers,
        switch (mode) {
          case PlainJoiner _ -> new ReplacingJoiner(answers, claim);
          case PlainFounder plain -> new ReplacingFounder(answers, plain.founders(), claim, check);
          case ReplacingJoiner _, ReplacingFounder _ ->
              throw new IllegalStateException("this node replaces lost members already");
        });
  }

  /** What it sends with each question; null while it asks for no id. A successor begins empty. */
  public @Nullable Applicant applicant() {
    return mode.applicant();
  }

  /** This node in its list of members. */
  public MemberAddress address() {
    return answers.own();
  }

  /** What this node answers to its peers. */
  public PeerState state() {
    return mode.state();
  }

  /** The feature level at which the new cluster serves; 0 if this node cannot know it. */
  public int foundingLevel() {
    return mode.foundingLevel();
  }

  /** The addresses to ask; their number only grows. */
  public List<String> peers() {
    return answers.peers();
  }

  /**
   * A question to one of the {@link #peers} has ended.
   *
   * @return whether the connection may lead to another node; the driver then drops it, so that the
   *     next question resolves the name again
   */
  public boolean answered(String peer, Answer answer) {
    PeerState state = answer.stateOf(peer); // Keeps N6.
    boolean isMisdirected = state instanceof Misdirected;
    if ((isMisdirected || state instanceof Silent)
        && answers.of(peer) instanceof Running last
        && knowsThisAddress(last)) {
      answers.noteFailure(peer, state); // Keeps N2: what it said stays true.
    } else {
      answers.put(peer, state, answer.sender());
      answers.supports(peer, answer.supportedLevel());
    }
    // Settings may have another name for a member, but a stale name may lead to another cluster.
    if (answer.state() instanceof Running running
        && mode.asksMembersOf(running)
        && (!isMisdirected || running.idAt(answers.own()) > 0)) {
      running.members().addresses().values().forEach(answers::expect);
    }
    return isMisdirected;
  }

  /** The node with this address has called, so it may take this one for a member. */
  public void calledBy(String peer, long nowNanos) {
    if (!mode.hasData()) {
      answers.calledBy(peer, nowNanos);
    }
  }

  /** Somebody has connected to this node, and may still say who it is. */
  public void dialled() {
    answers.dialled();
  }

  /** Call it after each answer, and several times a second. */
  public Decision decide(long nowNanos) {
    return answers.haveAllBeenAsked() ? mode.decide(running(), nowNanos) : new Decision.Wait();
  }

  /** What is wrong with each peer with which this node cannot start, for the log. */
  public List<String> obstacles() {
    return mode.obstacles(running());
  }

  private List<Running> running() {
    return answers.all(Running.class).filter(mode::concerns).toList();
  }

  private boolean knowsThisAddress(Running peer) {
    int id = peer.idAt(answers.own());
    return mode.concerns(peer) && id > 0 && peer.haveRun().contains(new NodeId(id));
  }
}
