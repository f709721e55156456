package dev.palisade.kv.edge.observe;

import dev.palisade.kv.edge.load.CallSubject;
import dev.palisade.kv.edge.load.ClientTrail;
import dev.palisade.kv.edge.load.LoadRecorder;
import dev.palisade.proto.kv.ClientName;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.StageTime;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.clock.TimeSource;
import java.util.List;
import java.util.function.Supplier;

/**
 * Tells observers of the calls of clients: it counts all of them, and passes those that are notable
 * or traced to the {@link CallObserver}. Thread-safe.
 */
public final class CallReporter {
  private final OperationCounts counts = new OperationCounts();

  /** Take the operations that are no traffic; nobody reads them. */
  private final OperationCounts unshownCounts = new OperationCounts();

  private final NotableCalls notable = new NotableCalls();
  private final ClientTrail trail = new ClientTrail();
  private final LoadRecorder load;
  private final NodeId self;
  private final CallObserver observer;
  private final TimeSource time;

  public CallReporter(NodeId self, CallObserver observer, TimeSource time) {
    this.self = self;
    this.observer = observer;
    this.time = time;
    load = new LoadRecorder(time.monotonicNanos());
  }

  public LoadRecorder load() {
    return load;
  }

  public ClientTrail trail() {
    return trail;
  }

  /** Adds a call to the load of its client, once the size of its answer is known. */
  public void charge(CallTimes times, long answerBytes, long rows, Supplier<ClientName> caller) {
    long now = time.monotonicNanos();
    CallSubject call = times.subject;
    load.add(
        now,
        call.requestBytes() + answerBytes,
        rows,
        () ->
            LoadRecorder.describe(
                    caller.get(), CallSubject.nameOf(call.kind()), call.key(), call.rangeEnd())
                .setTookNanos(now - times.arrivedNanos));
  }

  /** The same for a call that was not admitted: a client that floods the node has many of those. */
  public void chargeRefused(Operation operation, Supplier<ClientName> caller) {
    charge(new CallTimes(operation, "", time.monotonicNanos()), 0, 0, caller);
  }

  /** The operations of clients so far. */
  public OperationCounts counts() {
    return counts;
  }

  /** Where operations are counted that are traffic, or that are not. */
  public OperationCounts countsOf(boolean isTraffic) {
    return isTraffic ? counts : unshownCounts;
  }

  /** An operation that arrived at this time was admitted; returns where its stages are recorded. */
  public CallTimes admitted(Operation operation, long arrivedNanos, boolean isTraffic) {
    String span = isTraffic ? observer.begin(operation.getTraceParent()) : "";
    return new CallTimes(operation, span, arrivedNanos);
  }

  /** An admitted operation has this result. Adds its stages to it if the client asked for them. */
  public void ended(
      CallTimes times, Result.Builder result, boolean isTraffic, Supplier<ClientName> caller) {
    long now = time.monotonicNanos();
    long took = now - times.arrivedNanos;
    countsOf(isTraffic).ended(times.kind, result, took);
    times.answered(countsOf(isTraffic), now);
    if (isTraffic) {
      trail.ended(times.subject, result, caller, now);
    }
    boolean isNotable = isTraffic && notable.isNotable(times.kind, result, now, took);
    boolean isObserved = isNotable || !times.span.isEmpty();
    if (!isObserved && !times.isExplained) {
      return;
    }
    List<StageTime> stages = times.stages(self, now);
    if (times.isExplained) {
      result.addAllStages(stages);
    }
    if (isObserved) {
      observer.ended(
          new EndedCall(
              times.kind,
              times.subject.key(),
              caller.get(),
              times.clientSpan,
              times.span,
              isNotable,
              times.arrivedNanos,
              took,
              stages,
              times.proposal(),
              result.hasError() ? result.getError() : null));
    }
  }
}
