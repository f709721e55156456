package dev.palisade.raft.replica.bootstrap;

import dev.palisade.raft.replica.bootstrap.PeerState.Founding;
import dev.palisade.raft.replica.bootstrap.PeerState.Preparing;
import dev.palisade.raft.replica.bootstrap.PeerState.Running;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A founder of a cluster that replaces its lost members. If a peer runs, it makes a {@link Claim}.
 * Otherwise it needs all founders, and the consent of an {@link ArchiveCheck}.
 */
final class ReplacingFounder implements Mode {
  private final PeerAnswers answers;
  private final Founders founders;
  private final Claim claim;
  private final ArchiveCheck backup;
  private final Streak allFounding = new Streak();

  ReplacingFounder(PeerAnswers answers, Founders founders, Claim claim, ArchiveCheck backup) {
    this.answers = answers;
    this.founders = founders;
    this.claim = claim;
    this.backup = backup;
    founders.agreement().needAllPromises();
  }

  @Override
  public Founding state() {
    return founders.agreement().vote();
  }

  @Override
  public @Nullable Applicant applicant() {
    return hasData() ? null : claim.applicant();
  }

  @Override
  public int foundingLevel() {
    return founders.foundingLevel();
  }

  /** Other data makes another cluster. */
  @Override
  public boolean concerns(Running peer) {
    return !hasData() || founders.charter().admits(peer.charter());
  }

  @Override
  public boolean asksMembersOf(Running peer) {
    return concerns(peer) || founders.replaces(peer);
  }

  @Override
  public Decision decide(List<Running> running, long nowNanos) {
    founders.noteWhetherAllHaveCome();
    allFounding.observe(running.isEmpty() && mayFound(nowNanos), nowNanos);
    if (!running.isEmpty()) {
      return claim.decide(running, state(), founders.hasHeardAll(), nowNanos);
    }
    // Keeps N1. An empty founder always waits, because a member that was added later may call.
    boolean hasHeardAll = hasData() && answers.haveAllAnswered(true);
    if (!allFounding.hasLasted(hasHeardAll ? 0 : founders.patienceNanos(), nowNanos)) {
      return new Decision.Wait();
    }
    if (backup.instead(nowNanos) instanceof Decision other) {
      return other;
    }
    return founders.haveAllCome() ? founders.vote(nowNanos) : new Decision.Wait();
  }

  @Override
  public List<String> obstacles(List<Running> running) {
    if (!running.isEmpty()) {
      return claim.obstacles();
    }
    List<String> all = new ArrayList<>();
    if (allFounding.holds() && backup.obstacle() instanceof String why) {
      all.add(why);
    }
    all.addAll(founders.obstacles());
    if (answers.all(Preparing.class).anyMatch(each -> !each.hasData())) {
      all.add(Claim.NO_CLUSTER);
    }
    return all;
  }

  /**
   * Keeps N5. A founder with data may have restored sooner than this node. Its charter still
   * prevents an empty cluster.
   */
  private boolean mayFound(long nowNanos) {
    return answers.listed().stream().allMatch(peer -> answers.of(peer) instanceof Founding)
        && !founders.wouldHideData(answers.listed(), nowNanos);
  }
}
