package dev.palisade.kv.trace;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.observe.EndedCall;
import dev.palisade.proto.kv.ClientName;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.Stage;
import dev.palisade.proto.kv.StageTime;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.QueueUse;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.replica.ProposalStages;
import dev.palisade.raft.replica.spi.TracedEntry;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.sdk.trace.IdGenerator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes spans of the calls that are traced.
 *
 * <pre>
 *   put (of the client)
 *   └─ palisade put               the leader, from arrival to answer
 *      ├─ admitted, proposed, appended, durable here, durable at majority, applied, answered
 *      │                          └─ link ──▶ log sync: one for all calls that it made durable
 *      └─ durable on follower     each follower, from hearing of the entry
 * </pre>
 *
 * <p>Thread-safe.
 */
public final class Tracing {
  private static final int MOST_SYNCS = 64;
  private static final IdGenerator IDS = IdGenerator.random();

  private final NodeId self;
  private final @Nullable Spans spans;
  private final double share;

  /** The spans of the newest syncs, by number. Only for the thread of the spans. */
  private final Map<Long, SpanContext> syncs = new LinkedHashMap<>();

  /**
   * @param collector null to trace nothing
   * @param share of the calls to trace whose client does not say whether it traces them; 0 to 1
   * @param dropped gets the number of traces that did not reach the collector
   */
  public Tracing(
      Jobs jobs, NodeId self, @Nullable Collector collector, double share, LongConsumer dropped) {
    this.self = self;
    this.share = share;
    spans = collector == null ? null : new Spans(jobs, collector, self.toString(), dropped);
    jobs.measure(() -> List.of(queue()));
  }

  /**
   * A call has arrived. Returns the traceparent of its span on this node; empty if it is not
   * traced, which allocates nothing.
   *
   * @param clientSpan as the client sent it; empty for none
   */
  public String begin(String clientSpan) {
    if (spans == null || TraceParent.isUnsampled(clientSpan)) {
      return "";
    }
    SpanContext client = TraceParent.parse(clientSpan);
    boolean isTraced =
        client.isValid()
            ? client.isSampled()
            : share > 0 && ThreadLocalRandom.current().nextDouble() < share;
    return isTraced ? TraceParent.format(traceOf(client), IDS.generateSpanId()) : "";
  }

  /** The calls that wait for their spans. */
  private QueueUse queue() {
    return new QueueUse("traces", spans == null ? 0 : spans.waiting(), Spans.MOST_WAITING);
  }

  /** A traced call has ended. */
  public void ended(EndedCall call) {
    Spans to = spans;
    if (to != null) {
      EndedCall kept = withoutData(call);
      to.later(() -> addCall(to, kept));
    }
  }

  private void addCall(Spans to, EndedCall call) {
    SpanContext own = TraceParent.parse(call.span());
    EndedSpan.Ids ids = new EndedSpan.Ids(own, TraceParent.parse(call.clientSpan()));
    long arrivedNanos = call.arrivedNanos();
    to.add("palisade " + words(call.kind()), ids, arrivedNanos, arrivedNanos + call.tookNanos())
        .by(self.value())
        .served(call.error() == null ? null : call.error().getCode().name());
    for (StageTime stage : call.stages()) {
      if (stage.getStage() == Stage.ARRIVED) {
        continue;
      }
      String name = words(stage.getStage());
      long beganNanos = arrivedNanos + beginOf(stage, call.stages());
      EndedSpan span = to.add(name, childOf(own), beganNanos, arrivedNanos + stage.getAfterNanos());
      span.by(stage.getNode());
      if (stage.getStage() == Stage.DURABLE_HERE && call.proposal() != null) {
        span.linkTo(sync(to, call.proposal()));
      }
    }
  }

  private static String words(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /** The trace of a span; a new one if the span is invalid. */
  private static String traceOf(SpanContext span) {
    return span.isValid() ? span.getTraceId() : IDS.generateTraceId();
  }

  private static EndedSpan.Ids childOf(SpanContext parent) {
    return new EndedSpan.Ids(
        SpanContext.create(
            traceOf(parent),
            IDS.generateSpanId(),
            TraceFlags.getSampled(),
            TraceState.getDefault()),
        parent);
  }

  /** Leaves out what a client can make large, since the call now waits in memory. */
  private static EndedCall withoutData(EndedCall call) {
    return new EndedCall(
        call.kind(),
        ByteString.EMPTY,
        ClientName.getDefaultInstance(),
        call.clientSpan().length() == TracedEntry.TRACE_PARENT_LENGTH ? call.clientSpan() : "",
        call.span(),
        false,
        call.arrivedNanos(),
        call.tookNanos(),
        call.stages(),
        call.proposal(),
        call.error() == null ? null : Error.newBuilder().setCode(call.error().getCode()).build());
  }

  /** Nanoseconds from the arrival until a stage began. The disks of all nodes work in parallel. */
  static long beginOf(StageTime stage, List<StageTime> stages) {
    Stage after =
        switch (stage.getStage()) {
          case APPENDED, DURABLE_AT_MAJORITY -> Stage.PROPOSED;
          case DURABLE_HERE -> Stage.APPENDED;
          default -> null;
        };
    long beganNanos = 0;
    for (StageTime earlier : stages) {
      if (earlier.getStage() == stage.getStage()) {
        break;
      }
      if (after == null || earlier.getStage() == after) {
        beganNanos = earlier.getAfterNanos();
      }
    }
    return beganNanos;
  }

  /** The span of the sync that made a proposal durable; the first call that needs it sends it. */
  private SpanContext sync(Spans to, ProposalStages proposal) {
    SpanContext known = syncs.get(proposal.sync());
    if (known != null) {
      return known;
    }
    EndedSpan.Ids ids = childOf(SpanContext.getInvalid());
    to.add("log sync", ids, proposal.appendedNanos(), proposal.durableNanos()).by(self.value());
    syncs.put(proposal.sync(), ids.own());
    if (syncs.size() > MOST_SYNCS) {
      syncs.remove(syncs.keySet().iterator().next());
    }
    return ids.own();
  }

  /** This follower has on disk what a traced call waits for, this long after it heard of it. */
  public void followed(TracedEntry traced, long tookNanos) {
    Spans to = spans;
    if (to == null) {
      return;
    }
    long now = System.nanoTime();
    to.later(
        () -> {
          SpanContext parent = TraceParent.parse(traced.traceParent());
          if (parent.isValid()) {
            to.add("durable on follower", childOf(parent), now - tookNanos, now).by(self.value());
          }
        });
  }
}
