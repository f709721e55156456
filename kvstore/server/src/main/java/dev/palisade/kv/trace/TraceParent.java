package dev.palisade.kv.trace;

import dev.palisade.raft.replica.spi.TracedEntry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts spans to traceparents of version 00 of W3C Trace Context, and back. */
final class TraceParent {
  private static final String NAME = "traceparent";

  private static final TextMapGetter<String> HEADER =
      new TextMapGetter<>() {
        @Override
        public List<String> keys(String text) {
          return List.of(NAME);
        }

        @Override
        public @Nullable String get(@Nullable String text, String key) {
          return key.equals(NAME) ? text : null;
        }
      };

  private TraceParent() {}

  static String format(String traceId, String spanId) {
    return "00-" + traceId + "-" + spanId + "-01";
  }

  /** Whether the client says that it does not trace the call. Allocates nothing. */
  static boolean isUnsampled(String text) {
    return text.length() == TracedEntry.TRACE_PARENT_LENGTH
        && (Character.digit(text.charAt(text.length() - 1), 16) & 1) == 0;
  }

  /** The span that it names; an invalid one if it is malformed. */
  static SpanContext parse(String text) {
    Context named = W3CTraceContextPropagator.getInstance().extract(Context.root(), text, HEADER);
    return Span.fromContext(named).getSpanContext();
  }
}
