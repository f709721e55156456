package dev.palisade.raft.replica.bootstrap;

import dev.palisade.raft.Endpoint;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.replica.bootstrap.PeerState.Foreign;
import dev.palisade.raft.replica.bootstrap.PeerState.Founding;
import dev.palisade.raft.replica.bootstrap.PeerState.Misdirected;
import dev.palisade.raft.replica.bootstrap.PeerState.Preparing;
import dev.palisade.raft.replica.bootstrap.PeerState.Running;
import dev.palisade.raft.replica.bootstrap.PeerState.Silent;
import dev.palisade.raft.replica.roster.MissingFounders;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** One founder among the others: whose votes count, and what forbids an empty cluster. */
final class Founders {
  private final PeerAnswers answers;
  private final IdAgreement agreement;
  private int foundingLevel;

  Founders(PeerAnswers answers, IdAgreement agreement) {
    this.answers = answers;
    this.agreement = agreement;
  }

  IdAgreement agreement() {
    return agreement;
  }

  Charter charter() {
    return agreement.vote().charter();
  }

  /** The votes of the peers with this node's charter, one of each. */
  List<Founding> votes() {
    List<Founding> votes = new ArrayList<>();
    for (String peer : answers.listed()) {
      if (answers.of(peer) instanceof Founding vote
          && charter().admits(vote.charter())
          && vote.address() instanceof MemberAddress founder
          && Endpoint.isSame(founder.peer(), peer)) { // Keeps N6.
        votes.add(vote);
      }
    }
    return votes;
  }

  boolean haveAllCome() {
    return votes().size() >= answers.listed().size();
  }

  /** Call it in each turn. What it finds stays true if a founder stops answering. */
  void noteWhetherAllHaveCome() {
    if (haveAllCome()) {
      foundingLevel = answers.commonLevel(answers.listed());
    }
  }

  /** Whether all founders have answered this process at once, each with this node's charter. */
  boolean hasHeardAll() {
    return foundingLevel > 0;
  }

  /** Founders with data need only a majority, and keep no older rules for those that are away. */
  int foundingLevel() {
    return hasHeardAll() || !charter().hasData()
        ? foundingLevel
        : answers.commonLevel(
            answers.listed().stream().filter(answers::hasAnsweredAsNode).toList());
  }

  /** A new token for the same members asks for a new cluster, once that peer's has stopped. */
  boolean replaces(Running peer) {
    return peer.charter() instanceof Charter other && charter().differsOnlyInToken(other);
  }

  /** How long this node waits for the peers that have not answered. */
  long patienceNanos() {
    boolean mayHearMore =
        isDialledAlone()
            || answers.all(Silent.class).anyMatch(Silent::mayRun)
            || answers.listed().stream().anyMatch(peer -> answers.of(peer) instanceof Misdirected);
    return mayHearMore && !charter().hasData()
        ? Newcomer.LONG_PATIENCE_NANOS
        : Newcomer.PATIENCE_NANOS;
  }

  /**
   * Keeps N4.
   *
   * @param mayHaveRestored the peers that are no obstacle as founders with data
   */
  boolean wouldHideData(List<String> mayHaveRestored, long nowNanos) {
    return !charter().hasData()
        && answers.peers().stream()
            .anyMatch(peer -> mayHaveData(peer, answers.of(peer), mayHaveRestored, nowNanos));
  }

  /** Votes, and starts once the id is chosen. */
  Decision vote(long nowNanos) {
    OptionalLong id = agreement.step(votes(), nowNanos);
    return id.isEmpty()
        ? new Decision.Wait()
        : new Decision.Start(
            new Identity(id.getAsLong(), agreement.vote().node(), charter().members(), charter()));
  }

  List<String> obstacles() {
    List<String> all =
        new ArrayList<>(
            answers.obstacles(
                state ->
                    charter()
                        .differenceOf(
                            state instanceof Running running
                                ? running.charter()
                                : ((Founding) state).charter())));
    List<String> missing =
        answers.listed().stream().filter(peer -> answers.of(peer) instanceof Silent).toList();
    boolean mayGoOn =
        answers.all(Running.class).findAny().isPresent()
            || (hasHeardAll() && agreement.vote().accepted() > 0);
    if (!charter().hasData() && !missing.isEmpty() && !mayGoOn) {
      all.add(MissingFounders.describe(missing));
    }
    if (isDialledAlone() && answers.peers().isEmpty()) {
      all.add(
          "an unknown program connects to the port for peers; if this node was a member of its cluster, stop the node before it founds an empty one");
    }
    return all;
  }

  private boolean mayHaveData(
      String peer, @Nullable PeerState state, List<String> mayHaveRestored, long nowNanos) {
    return switch (state) {
      case null -> false;
      case Silent _ -> answers.hasJustCalled(peer, nowNanos);
      case Misdirected(_, var other) ->
          answers.hasJustCalled(peer, nowNanos)
              || (other instanceof Running running && running.idAt(answers.own()) > 0)
              || mayHaveData(peer, other, mayHaveRestored, nowNanos);
      case Foreign _ -> true;
      case Preparing(var hasData) -> hasData;
      case Founding founding -> founding.charter().hasData() && !mayHaveRestored.contains(peer);
      case Running running -> answers.listed().contains(peer) || replaces(running);
    };
  }

  private boolean isDialledAlone() {
    return answers.mustListen(charter().hasData()) && answers.wasDialled();
  }
}
