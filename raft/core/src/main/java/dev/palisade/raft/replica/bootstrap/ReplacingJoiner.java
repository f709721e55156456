package dev.palisade.raft.replica.bootstrap;

import dev.palisade.raft.replica.bootstrap.PeerState.Preparing;
import dev.palisade.raft.replica.bootstrap.PeerState.Running;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An empty node that never founds a cluster, and makes a {@link Claim} in the one that it finds.
 */
final class ReplacingJoiner implements Mode {
  private final PeerAnswers answers;
  private final Claim claim;

  ReplacingJoiner(PeerAnswers answers, Claim claim) {
    this.answers = answers;
    this.claim = claim;
  }

  @Override
  public PeerState state() {
    return new Preparing(false);
  }

  @Override
  public @Nullable Applicant applicant() {
    return claim.applicant();
  }

  @Override
  public boolean concerns(Running peer) {
    return true;
  }

  @Override
  public Decision decide(List<Running> running, long nowNanos) {
    return running.isEmpty()
        ? new Decision.Wait()
        : claim.decide(running, state(), false, nowNanos);
  }

  @Override
  public List<String> obstacles(List<Running> running) {
    if (!running.isEmpty()) {
      return claim.obstacles();
    }
    List<String> all = new ArrayList<>(PlainJoiner.obstaclesIn(answers));
    all.add(Claim.NO_CLUSTER);
    return all;
  }
}
