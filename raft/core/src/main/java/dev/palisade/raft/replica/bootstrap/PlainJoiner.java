package dev.palisade.raft.replica.bootstrap;

import dev.palisade.raft.replica.bootstrap.PeerState.Founding;
import dev.palisade.raft.replica.bootstrap.PeerState.Preparing;
import dev.palisade.raft.replica.bootstrap.PeerState.Running;
import java.util.List;

/** An empty node that has been added to a cluster, and takes the id that this has for it. */
final class PlainJoiner implements Mode {
  private final PeerAnswers answers;
  private final Admission admission;

  PlainJoiner(PeerAnswers answers) {
    this.answers = answers;
    admission = new Admission(answers);
  }

  @Override
  public PeerState state() {
    return new Preparing(false);
  }

  @Override
  public boolean concerns(Running peer) {
    return true;
  }

  @Override
  public Decision decide(List<Running> running, long nowNanos) {
    if (running.isEmpty()) {
      admission.noPeerRuns(nowNanos);
      return new Decision.Wait();
    }
    return admission.decide(running, null, nowNanos);
  }

  @Override
  public List<String> obstacles(List<Running> running) {
    return admission.isRefusing() ? List.of() : obstaclesIn(answers);
  }

  /** What keeps any joiner from finding its cluster. */
  static List<String> obstaclesIn(PeerAnswers answers) {
    return answers.peers().isEmpty()
        ? List.of("initial-cluster-state is 'existing', but initial-cluster names no other member")
        : answers.obstacles(
            state -> state instanceof Founding ? "has not founded its cluster yet" : null);
  }
}
