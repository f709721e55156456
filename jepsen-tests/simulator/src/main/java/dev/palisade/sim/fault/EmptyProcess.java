package dev.palisade.sim.fault;

import dev.palisade.raft.replica.bootstrap.Answer;
import dev.palisade.raft.replica.bootstrap.Applicant;
import dev.palisade.raft.replica.bootstrap.Decision;
import dev.palisade.raft.replica.bootstrap.Identity;
import dev.palisade.raft.replica.bootstrap.Newcomer;
import dev.palisade.raft.replica.bootstrap.PeerState;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.Rng;
import dev.palisade.sim.world.World;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A process on an empty disk, which runs the production {@link Newcomer}. Not thread-safe. */
final class EmptyProcess {
  private static final long TURN_NANOS = 200_000_000;
  private static final long TIMEOUT_NANOS = 5_000_000_000L;

  /** Carries a question; the answer may never come. */
  interface Peers {
    void ask(String peer, @Nullable Applicant applicant, Consumer<Answer> answer);

    /** The next question resolves the name again. */
    void disconnect(String peer);
  }

  private final World world;
  private final Rng rng;
  private final Newcomer newcomer;
  private final Peers peers;
  private final Consumer<Identity> start;

  /** When each open question was asked, by peer. */
  private final TreeMap<String, Long> asked = new TreeMap<>();

  private boolean hasEnded;

  EmptyProcess(World world, Rng rng, Newcomer newcomer, Peers peers, Consumer<Identity> start) {
    this.world = world;
    this.rng = rng;
    this.newcomer = newcomer;
    this.peers = peers;
    this.start = start;
    world.scheduler().after(rng.around(TURN_NANOS), this::turn);
  }

  PeerState state() {
    return newcomer.state();
  }

  void end() {
    hasEnded = true;
  }

  private void turn() {
    if (hasEnded) {
      return;
    }
    long now = world.scheduler().nowNanos();
    for (String peer : newcomer.peers()) {
      Long since = asked.putIfAbsent(peer, now);
      if (since == null) {
        peers.ask(
            peer,
            newcomer.applicant(),
            answer ->
                world
                    .scheduler()
                    .after(rng.around(TURN_NANOS / 4), () -> answered(peer, now, answer)));
      } else if (now - since > TIMEOUT_NANOS) {
        peers.disconnect(peer);
        answered(peer, since, Answer.failure(new PeerState.Silent("timed out", true)));
      }
    }
    switch (newcomer.decide(now)) {
      case Decision.Wait() -> world.scheduler().after(TURN_NANOS, this::turn);
      case Decision.Start(var identity) -> start.accept(identity);
      case Decision other ->
          throw new Violation(Oracle.FOUNDING, "an empty node decides unasked: " + other);
    }
  }

  private void answered(String peer, long askedNanos, Answer answer) {
    if (asked.remove(peer, askedNanos) && newcomer.answered(peer, answer)) {
      peers.disconnect(peer);
    }
  }
}
