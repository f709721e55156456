package dev.palisade.kv.edge.observe;

import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.StageTime;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.clock.TimeSource;
import java.util.List;

/**
 * Tells observers of the calls of clients: it counts all of them, and passes those that are notable
 * or traced to the {@link CallObserver}. Thread-safe.
 */
public final class CallReporter {
  private final OperationCounts counts = new OperationCounts();

  /** Take the operations that are no traffic; nobody reads them. */
  private final OperationCounts unshownCounts = new OperationCounts();

  private final NotableCalls notable = new NotableCalls();
  private final NodeId self;
  private final CallObserver observer;
  private final TimeSource time;

  public CallReporter(NodeId self, CallObserver observer, TimeSource time) {
    this.self = self;
    this.observer = observer;
    this.time = time;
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
  public void ended(CallTimes times, Result.Builder result, boolean isTraffic) {
    long now = time.monotonicNanos();
    long took = now - times.arrivedNanos;
    countsOf(isTraffic).ended(times.kind, result, took);
    times.answered(countsOf(isTraffic), now);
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
              times.subject,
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
