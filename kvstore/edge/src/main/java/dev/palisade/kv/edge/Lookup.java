package dev.palisade.kv.edge;

import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.auth.Need;
import dev.palisade.kv.state.auth.Needs;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Query;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.clock.Hlc;
import dev.palisade.raft.replica.PendingProposal;
import java.util.ArrayList;
import java.util.List;

/** A read of keys or fences. A range is read on another thread than the applying one. */
final class Lookup extends Reading {
  private final WireQueries.Lookup lookup;
  private final boolean needsWholeList;

  Lookup(
      Operation operation,
      WireQueries.Lookup lookup,
      long deadlineNanos,
      Reply reply,
      EdgeParts parts) {
    super(operation, deadlineNanos, reply, parts);
    this.lookup = lookup;
    needsWholeList = EarlyRequests.needsWholeList(operation, reply);
  }

  @Override
  public long asOfHlc() {
    return lookup.query().asOfHlc();
  }

  @Override
  public void aheadOfClock(long aheadMillis) {
    leavePipeline();
    end(WireErrors.clockSkew(aheadMillis, parts().maxClockOffsetMillis()));
  }

  @Override
  Error late() {
    return lookup.stale() && asOfHlc() != 0
        ? WireErrors.deadline(
            "this node did not reach %s before the deadline; read as of an earlier time, or"
                    .formatted(Hlc.format(asOfHlc()))
                + " linearizably",
            Error.Outcome.REFUSED)
        : super.late();
  }

  @Override
  void start(List<PendingProposal<Outcome>> proposals) {
    if (lookup.stale()) {
      parts().replica().readLocal(this);
    } else {
      super.start(proposals);
    }
  }

  @Override
  public void expired() {
    leavePipeline();
    end(late());
  }

  @Override
  List<Need> needs() {
    List<Need> needs = new ArrayList<>(Needs.of(lookup.query()));
    needs.addAll(Needs.ofTokens(lookup.guards()));
    return needs;
  }

  @Override
  void read() {
    if (hasEnded() || !hasRoom(true)) {
      end(WireErrors.answersWait());
      return;
    }
    Outcome.Fenced refusal = parts().state().get().refusalOf(lookup.guards());
    if (refusal != null) {
      end(parts().refused(refusal));
      return;
    }
    if (lookup.query() instanceof Query.Scan scan) {
      parts().ports().reader().run(connection(), parts().state().get().view(), new ScanRead(scan));
    } else {
      read(parts().state().get().read(lookup.query()));
    }
  }

  /** Most answers are short. Whether one is long shows only when it is there. */
  private void read(Query.Answer found) {
    if (needsWholeList && found instanceof Query.Answer.FencesListed page && page.more()) {
      end(EarlyRequests.listTooLong());
      return;
    }
    if (!claim()) {
      return;
    }
    times().applied(parts().nowNanos());
    Result.Builder result = Result.newBuilder();
    WireOutcomes.write(found, lookup.stale(), result);
    Result built = result.build();
    if (built.getSerializedSize() > AnswerMemory.SMALL_BYTES && !hasRoom(false)) {
      answer(Result.newBuilder().setError(WireErrors.answersWait()));
    } else {
      acknowledge(built.toBuilder());
    }
  }

  /** Reads a range or a list for as long as its caller waits. */
  private final class ScanRead implements RangeReader.LongRead {
    private final Query.Scan scan;

    ScanRead(Query.Scan scan) {
      this.scan = scan;
    }

    @Override
    public void run(StateView view, Runnable pause) {
      try {
        if (hasRoom(true)) {
          read(view.read(scan, () -> goOn(pause)));
        } else {
          end(WireErrors.answersWait());
        }
      } catch (OutOfTime late) {
        endLate();
      }
      parts().ports().turns().run();
    }

    private void goOn(Runnable pause) {
      if (hasEnded() || deadlineNanos() - parts().nowNanos() < 0) {
        throw new OutOfTime();
      }
      pause.run();
    }

    @Override
    public void failed(String why) {
      end(WireErrors.overloaded(why));
      parts().ports().turns().run();
    }
  }

  /** The caller no longer waits for this range. */
  private static final class OutOfTime extends RuntimeException {
    private static final long serialVersionUID = 1L;

    OutOfTime() {
      super("the deadline passed", null, false, false);
    }
  }
}
