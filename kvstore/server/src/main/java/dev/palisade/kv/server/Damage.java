package dev.palisade.kv.server;

import dev.palisade.kv.state.store.StateDamagedException;
import dev.palisade.raft.Invariant;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.log.CorruptLogException;
import dev.palisade.raft.replica.compare.StateDivergedException;
import org.jspecify.annotations.Nullable;

/**
 * Damage that a node can repair with data from the other nodes.
 *
 * @param isOfState whether the state is damaged, and must be dropped before the next start.
 *     Otherwise it is the log, which repairs itself when it is opened
 * @param message what was found, and where
 */
public record Damage(boolean isOfState, String message) {
  /** The damage that caused this failure; null if it had another cause. */
  public static @Nullable Damage of(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      String message = String.valueOf(cause.getMessage());
      if (cause instanceof StateDamagedException || cause instanceof StateDivergedException) {
        return new Damage(true, message);
      }
      if (cause instanceof CorruptLogException) {
        return new Damage(false, message);
      }
    }
    return null;
  }

  /**
   * Starts a periodic job that looks at the node's own replica or state. It may only report its
   * failures, but damage that it finds there must be repaired, and a broken invariant must halt.
   */
  static void repeatAndHeed(Jobs jobs, Job job, Runnable look) {
    jobs.repeat(
        job,
        () -> {
          try {
            look.run();
          } catch (RuntimeException e) {
            if (e instanceof Invariant.Violation || of(e) != null) {
              jobs.halt(job.name(), e);
            }
            throw e;
          }
        });
  }
}
