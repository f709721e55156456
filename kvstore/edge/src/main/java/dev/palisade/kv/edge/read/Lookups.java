package dev.palisade.kv.edge.read;

import dev.palisade.kv.edge.admission.Connection;
import dev.palisade.kv.edge.call.Arrival;
import dev.palisade.kv.edge.call.Calls;
import dev.palisade.kv.edge.call.Reads;
import dev.palisade.kv.edge.node.ClientTurns;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.edge.wire.WireQueries;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.auth.Needs;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.store.ClockFault;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;
import dev.palisade.raft.clock.Hlc;
import dev.palisade.raft.clock.HybridClock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Admits the reads of keys, fences and roles, and runs the long ones aside. Thread-safe. */
public final class Lookups {
  private final Calls calls;
  private final Reads reads;
  private final RangeReader reader;
  private final ClientTurns turns;
  private final RefusedReads refusedReads;
  private final long maxClockOffsetMillis;

  public Lookups(
      Calls calls,
      Reads reads,
      RangeReader reader,
      ClientTurns turns,
      RefusedReads refusedReads,
      long maxClockOffsetMillis) {
    this.calls = calls;
    this.reads = reads;
    this.reader = reader;
    this.turns = turns;
    this.refusedReads = refusedReads;
    this.maxClockOffsetMillis = maxClockOffsetMillis;
  }

  /** Admits or refuses a read of keys or fences. */
  public void take(Operation operation, WireQueries.Lookup lookup, Arrival arrival) {
    Limits.Breach breach = Limits.check(lookup.guards());
    Error refusal =
        breach != null
            ? WireErrors.of(breach)
            : calls
                .sizes()
                .refusalOf(
                    sizes -> Limits.check(lookup.query(), sizes), arrival.reply(), lookup.stale());
    if (refusal != null) {
      calls.refuse(operation, refusal, arrival.reply());
      return;
    }
    if (reads.isEnforcingRoles()
        && reads.isBarred(operation, Needs.of(lookup.query()), lookup.stale(), arrival.reply())) {
      return;
    }
    calls.admitAndSubmit(operation, new Lookup(operation, lookup, arrival, reads, this), arrival);
  }

  /** Runs a read on another thread than the applying one; {@link #longReadEnded} must follow. */
  void readLong(Connection connection, StateView view, RangeReader.LongRead read) {
    reader.run(connection, view, read);
  }

  /** See {@link RangeReader#runGet}; {@link #longReadEnded} must follow a read aside. */
  void readKey(Runnable here, Supplier<StateView> view, RangeReader.LongRead aside) {
    reader.runGet(here, view, aside);
  }

  /** No turn of the replica follows a long read, so this asks for the one that sends its answer. */
  void longReadEnded() {
    turns.run();
  }

  /** The error for a read with a token that has ended. */
  Error refused(Outcome.Fenced refusal) {
    return refusedReads.refused(refusal);
  }

  /** The error for a read as of a time that is this far ahead of the clock. */
  Error clockSkew(long aheadMillis) {
    return WireErrors.clockSkew(aheadMillis, maxClockOffsetMillis);
  }

  /**
   * Why the state at a time is unknown, or null. The first and the last timestamp of a millisecond
   * stand for a time; any other, and that of a revision, is a place in the log whatever the clocks
   * showed. Only for the applying thread.
   */
  @Nullable Error refusalOfTime(long hlc) {
    if (Hlc.counter(hlc) != 0 && Hlc.counter(hlc) != Hlc.MAX_COUNTER) {
      return null;
    }
    KvStateMachine state = reads.state();
    HybridClock clock = calls.routing().replica().clock();
    long aheadMillis = Math.max(0, Hlc.millis(state.lastHlc()) - clock.wallMillis());
    String why = state.clockFaults().covering(hlc).map(ClockFault::refusal).orElse(null);
    if (state.isBeforeMove(hlc)) {
      why =
          "the state at this time is unknown, because the data was in etcd, which keeps no times; name a revision";
    }
    if (why == null && !state.clockFaults().isOngoing() && clock.isFarAhead(state.lastHlc())) {
      // The log does not say yet since when.
      why =
          "the state at this time is unknown, because timestamps are %,d ms ahead of this node's clock; name a revision"
              .formatted(aheadMillis);
    }
    return why == null || state.hasRevisionStamped(hlc)
        ? null
        : WireErrors.clockSkew(why, aheadMillis, maxClockOffsetMillis);
  }
}
