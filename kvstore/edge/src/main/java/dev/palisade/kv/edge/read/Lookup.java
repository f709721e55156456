package dev.palisade.kv.edge.read;

import dev.palisade.kv.edge.admission.AnswerMemory;
import dev.palisade.kv.edge.call.Arrival;
import dev.palisade.kv.edge.call.Reading;
import dev.palisade.kv.edge.call.Reads;
import dev.palisade.kv.edge.call.Reply;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.edge.wire.WireOutcomes;
import dev.palisade.kv.edge.wire.WireQueries;
import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.auth.Need;
import dev.palisade.kv.state.auth.Needs;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.keys.Deferral;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.clock.Hlc;
import dev.palisade.raft.replica.PendingProposal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** A read of keys or fences. A range is read on another thread than the applying one. */
final class Lookup extends Reading {
  private final Lookups lookups;
  private final WireQueries.Lookup lookup;
  private final Deferral deferral;

  Lookup(
      Operation operation,
      WireQueries.Lookup lookup,
      Arrival arrival,
      Reads reads,
      Lookups lookups) {
    super(operation, arrival, reads);
    this.lookups = lookups;
    this.lookup = lookup;
    deferral =
        new Deferral(
            lookup.query() instanceof Query.Scan ? arrival.reply().inlineBytes() : Deferral.NEVER);
  }

  @Override
  public long asOfHlc() {
    return lookup.query().asOfHlc();
  }

  @Override
  public void aheadOfClock(long aheadMillis) {
    leavePipeline();
    end(lookups.clockSkew(aheadMillis));
  }

  @Override
  protected Error late() {
    return lookup.stale() && asOfHlc() != 0
        ? WireErrors.deadline(
            "this node did not reach %s before the deadline; read as of an earlier time, or"
                    .formatted(Hlc.format(asOfHlc()))
                + " linearizably",
            Error.Outcome.REFUSED)
        : super.late();
  }

  @Override
  protected void start(List<PendingProposal<Outcome>> proposals) {
    if (lookup.stale()) {
      startLocally();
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
  protected List<Need> needs() {
    List<Need> needs = new ArrayList<>(Needs.of(lookup.query()));
    needs.addAll(Needs.ofTokens(lookup.guards()));
    return needs;
  }

  @Override
  protected void read() {
    if (hasEnded() || !hasRoom(true)) {
      end(WireErrors.answersWait());
      return;
    }
    Outcome.Fenced refusal = state().refusalOf(lookup.guards());
    if (refusal != null) {
      end(lookups.refused(refusal));
      return;
    }
    Error unknownTime = asOfHlc() == 0 ? null : lookups.refusalOfTime(asOfHlc());
    if (unknownTime != null) {
      end(unknownTime);
      return;
    }
    if (lookup.query() instanceof Query.Txn(var root)) {
      noteEnded(root.allTokens());
    }
    long newestRevision = state().revision();
    Query query = lookup.query();
    if (query instanceof Query.Get
        || (query instanceof Query.Range range && range.isOfSingleKeys())) {
      lookups.readKey(
          () -> readHere(newestRevision), this::viewForReader, new ScanRead(query, newestRevision));
    } else {
      readHere(newestRevision);
    }
  }

  private StateView viewForReader() {
    keep();
    return state().view();
  }

  private void readHere(long newestRevision) {
    if (!(lookup.query() instanceof Query.Scan scan)) {
      read(state().read(lookup.query()), newestRevision, state()::view);
    } else if (!scan.isOfSingleKeys() || !readIfShort(scan, newestRevision)) {
      keep();
      lookups.readLong(connection(), state().view(scan), new ScanRead(scan, newestRevision));
    }
  }

  /** Single keys can be many and large, so the applying thread gives up at the first pause. */
  private boolean readIfShort(Query.Scan scan, long newestRevision) {
    Runnable giveUp =
        () -> {
          throw new OutOfTime();
        };
    try {
      read(state().read(scan, deferral, giveUp), newestRevision, state()::view);
      return true;
    } catch (OutOfTime takesLong) {
      return false;
    }
  }

  /** A compare of a token that has ended refuses nothing, but belongs in the fence's history. */
  private void noteEnded(List<Guard> tokens) {
    for (Guard token : tokens) {
      Outcome.Fenced ended = state().refusalOf(List.of(token));
      if (ended != null) {
        var unused = lookups.refused(ended);
      }
    }
  }

  /** Most answers are short. Whether one is long shows only when it is there. */
  private void read(Query.Answer found, long newestRevision, Supplier<StateView> view) {
    letGo();
    if (!claim()) {
      return;
    }
    times().applied(nowNanos());
    Result.Builder result = Result.newBuilder();
    WireOutcomes.write(found, lookup.stale(), newestRevision, result);
    Result built = result.build();
    Reply.InPieces caller = deferral.isDeferred() && !built.hasError() ? inPieces() : null;
    if (caller != null && !caller.hasRoom(false)) {
      answer(
          Result.newBuilder()
              .setError(WireErrors.overloaded("too many long answers are under way")));
    } else if (!AnswerMemory.isSmall(built) && !hasRoom(false)) {
      answer(Result.newBuilder().setError(WireErrors.answersWait()));
    } else {
      if (caller != null) {
        caller.attach(view.get(), deferral.sources());
      }
      acknowledge(built.toBuilder());
    }
  }

  /** Reads from a view for as long as its caller waits. */
  private final class ScanRead implements RangeReader.LongRead {
    private final Query scan;
    private final long newestRevision;

    ScanRead(Query scan, long newestRevision) {
      this.scan = scan;
      this.newestRevision = newestRevision;
    }

    @Override
    public void run(StateView view, Runnable pause) {
      try {
        if (hasRoom(true)) {
          Query.Answer found = view.read(scan, deferral, () -> goOn(view, pause));
          times().read(view.keysRead());
          read(found, newestRevision, view::retain);
        } else {
          end(WireErrors.answersWait());
        }
      } catch (OutOfTime late) {
        endLate();
      }
      letGo();
      lookups.longReadEnded();
    }

    private void goOn(StateView view, Runnable pause) {
      times().read(view.keysRead());
      if (hasEnded() || deadlineNanos() - nowNanos() < 0) {
        throw new OutOfTime();
      }
      pause.run();
    }

    @Override
    public void failed(String why) {
      letGo();
      end(WireErrors.overloaded(why));
      lookups.longReadEnded();
    }
  }

  /** Ends a read that may not take longer. */
  private static final class OutOfTime extends RuntimeException {
    private static final long serialVersionUID = 1L;

    OutOfTime() {
      super("the read is out of time", null, false, false);
    }
  }
}
