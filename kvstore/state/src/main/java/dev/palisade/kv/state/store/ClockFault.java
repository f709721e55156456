package dev.palisade.kv.state.store;

import dev.palisade.raft.clock.Hlc;
import java.time.Instant;

/** A period whose timestamps do not say when entries were made. It includes neither end. */
public record ClockFault(long afterHlc, long untilHlc) {
  public boolean covers(long hlc) {
    return afterHlc < hlc && hlc < untilHlc;
  }

  /** Why a time in it is refused, and what to do. */
  public String refusal() {
    return "the state at this time is unknown, because a clock of the cluster was wrong between "
        + Instant.ofEpochMilli(Hlc.millis(afterHlc))
        + " and "
        + Instant.ofEpochMilli(Hlc.millis(untilHlc))
        + "; name a revision, or a time outside this period";
  }
}
