package dev.palisade.cli;

import dev.palisade.cli.base.Reasons;
import dev.palisade.raft.jobs.Halt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Halts this process without shutdown hooks, because it must not write or answer anything more.
 * Logs a problem of the environment, such as a full disk, in one line, and a broken invariant with
 * its stack trace.
 */
final class NodeHalt implements Halt {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");

  @Override
  public void halt(String actor, Throwable cause) {
    String reason = Reasons.of(cause);
    if (Reasons.isOutside(cause)) {
      LOG.error("{} failed, halting the process: {}", actor, reason);
    } else {
      LOG.error("{} failed, halting the process: {}", actor, reason, cause);
    }
    Runtime.getRuntime().halt(EXIT_CODE);
  }
}
