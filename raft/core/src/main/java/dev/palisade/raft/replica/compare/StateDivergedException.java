package dev.palisade.raft.replica.compare;

import dev.palisade.raft.replica.spi.StateReport;
import java.io.IOException;

/**
 * The state of this replica does not match the log. The replica must stop serving and rebuild its
 * state.
 */
public final class StateDivergedException extends IOException {
  private static final long serialVersionUID = 1L;

  StateDivergedException(StateReport own, StateReport right) {
    super(
        "after entry %s the state of a majority hashes to %s, but the state of this node to %s"
            .formatted(own.at(), right.hash(), own.hash()));
  }
}
