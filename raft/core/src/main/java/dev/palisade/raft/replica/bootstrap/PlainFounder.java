package dev.palisade.raft.replica.bootstrap;

import dev.palisade.raft.replica.bootstrap.PeerState.Founding;
import dev.palisade.raft.replica.bootstrap.PeerState.Running;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A founder that enters the cluster that others have begun. An empty one founds it only with all
 * founders; for one with data, a majority with the same data is enough.
 */
final class PlainFounder implements Mode {
  /** A member that was added later is in no list of founders, but it calls once a second. */
  private static final long LISTEN_NANOS = 1_500_000_000L;

  private final Streak listening = new Streak();
  private final PeerAnswers answers;
  private final Founders founders;
  private final Admission admission;

  /** Whether voting begins only when all members have come. */
  private final boolean needsAll;

  /** It stays chosen while this node listens, even if the other founders stop answering. */
  private Decision.@Nullable Start chosen;

  PlainFounder(PeerAnswers answers, Founders founders, boolean needsAll) {
    this.answers = answers;
    this.founders = founders;
    this.needsAll = needsAll;
    admission = new Admission(answers);
    if (!founders.charter().hasData()) {
      founders.agreement().needAllPromises();
    }
  }

  Founders founders() {
    return founders;
  }

  @Override
  public Founding state() {
    return founders.agreement().vote();
  }

  @Override
  public int foundingLevel() {
    return founders.foundingLevel();
  }

  /** Other data makes another cluster. */
  @Override
  public boolean concerns(Running peer) {
    return founders.charter().admits(peer.charter())
        || (!hasData() && peer.idAt(answers.own()) > 0 && !founders.replaces(peer));
  }

  @Override
  public boolean asksMembersOf(Running peer) {
    return concerns(peer) || founders.replaces(peer);
  }

  @Override
  public Decision decide(List<Running> running, long nowNanos) {
    if (!running.isEmpty()) {
      return admission.decide(running, founders.charter(), nowNanos);
    }
    admission.noPeerRuns(nowNanos);
    founders.noteWhetherAllHaveCome();
    listening.observe(true, nowNanos);
    boolean hidesData = founders.wouldHideData(List.of(), nowNanos);
    boolean mayVote = hasQuorum() && !hidesData;
    if (admission.hasAskedEnough(mayVote, hasData(), founders.patienceNanos(), nowNanos)
        && founders.vote(nowNanos) instanceof Decision.Start start) {
      chosen = start;
    }
    boolean hasListened = hasData() || listening.hasLasted(LISTEN_NANOS, nowNanos);
    return chosen != null && hasListened && !hidesData ? chosen : new Decision.Wait();
  }

  @Override
  public List<String> obstacles(List<Running> running) {
    return admission.isRefusing() ? List.of() : founders.obstacles();
  }

  private boolean hasQuorum() {
    List<Founding> votes = founders.votes();
    boolean hasVotingBegun =
        state().promised() > 0 || votes.stream().anyMatch(each -> each.promised() > 0);
    return founders.agreement().hasMajorityWith(votes)
        && (hasData() || founders.hasHeardAll()) // Keeps N7.
        && (!needsAll || hasVotingBegun || founders.haveAllCome());
  }
}
