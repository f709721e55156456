package dev.palisade.kv.trace;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Job.Stop;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.jobs.Worker;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread that makes spans and sends them to a collector in batches, so that no call waits for its
 * trace. It drops traces beyond a limit, and those that the collector does not take, and reports
 * both. It does not count spans that a collector rejects within an accepted request. Thread-safe.
 */
final class Spans {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");

  static final int MOST_WAITING = 1_024;

  /** About a quarter of a MiB in one request. */
  private static final int MOST_SPANS_AT_ONCE = 2_048;

  /** A request costs more than many spans, so they wait this long unless they are many. */
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final Job JOB = Job.periodic("traces", 250, REPORT).atStop(Stop.finish(2_000));

  /** Longer than the exporter's own timeout. */
  private static final long EXPORT_SECONDS = 60;

  private final LongConsumer dropped;
  private final AtomicLong overflowed = new AtomicLong();
  private final Resource resource;
  private final SpanExporter exporter;
  private final BlockingQueue<Runnable> waiting = new ArrayBlockingQueue<>(MOST_WAITING);
  private final List<SpanData> batch = new ArrayList<>();
  private long sentNanos = System.nanoTime() - PAUSE_NANOS;

  /** The same for a whole batch, so that the stages of a call keep their order and length. */
  private long epochOffsetNanos;

  /**
   * @param instance names this node
   * @param dropped gets the number of traces that were lost, on the thread of the spans
   */
  Spans(Jobs jobs, Collector collector, String instance, LongConsumer dropped) {
    this.dropped = dropped;
    resource =
        Resource.create(
            Attributes.builder()
                .put("service.name", "palisade")
                .put("service.instance.id", instance)
                .build());
    exporter =
        OtlpHttpSpanExporter.builder()
            .setEndpoint(collector.endpoint())
            .setHeaders(collector::headers)
            .build();
    jobs.atStop(exporter::shutdown);
    Worker thread = jobs.start(JOB);
    thread.repeat(this::sendIfDue);
    jobs.atStop(() -> thread.execute(this::sendAll));
  }

  /** Runs a task that calls {@link #add}, on this thread; drops it if too many wait. */
  void later(Runnable maker) {
    if (!waiting.offer(maker)) {
      overflowed.incrementAndGet();
    }
  }

  /** How many tasks wait. */
  int waiting() {
    return waiting.size();
  }

  /** Adds a span, with times in monotonic nanoseconds. Only for the tasks of {@link #later}. */
  EndedSpan add(String name, EndedSpan.Ids ids, long beganNanos, long endedNanos) {
    EndedSpan span =
        new EndedSpan(
            resource, name, ids, beganNanos + epochOffsetNanos, endedNanos + epochOffsetNanos);
    batch.add(span);
    return span;
  }

  private boolean sendIfDue() {
    int enough = System.nanoTime() - sentNanos < PAUSE_NANOS ? MOST_WAITING / 2 : 1;
    if (waiting.size() >= enough) {
      sentNanos = System.nanoTime();
      sendAll();
    }
    return false;
  }

  private void sendAll() {
    Instant wall = Instant.now();
    epochOffsetNanos =
        TimeUnit.SECONDS.toNanos(wall.getEpochSecond()) + wall.getNano() - System.nanoTime();
    int traces = 0;
    for (int left = waiting.size(); left > 0; left--) {
      waiting.remove().run();
      traces++;
      if (!batch.isEmpty() && (left == 1 || batch.size() >= MOST_SPANS_AT_ONCE)) {
        export(traces);
        traces = 0;
      }
    }
    long tooMany = overflowed.getAndSet(0);
    if (tooMany > 0) {
      drop(tooMany, "more calls are traced than this node can send");
    }
  }

  private void export(int traces) {
    List<SpanData> spans = List.copyOf(batch);
    batch.clear(); // First, so that a span which the exporter cannot encode fails only once.
    CompletableResultCode result = exporter.export(spans).join(EXPORT_SECONDS, TimeUnit.SECONDS);
    if (!result.isSuccess()) {
      drop(traces, "the collector did not take them");
    }
  }

  private void drop(long traces, String why) {
    dropped.accept(traces);
    LOG.warn("dropped {} traces: {}", traces, why);
  }
}
