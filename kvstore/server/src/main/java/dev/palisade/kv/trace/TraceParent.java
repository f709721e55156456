package dev.palisade.kv.trace;

import dev.palisade.raft.replica.spi.TracedEntry;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanId;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceId;
import io.opentelemetry.api.trace.TraceState;
import java.util.regex.Pattern;

/** Converts spans to traceparents of version 00 of W3C Trace Context, and back. */
final class TraceParent {
  private static final int TRACE_AT = 3;
  private static final int SPAN_AT = 36;
  private static final int FLAGS_AT = 53;
  private static final Pattern FLAGS = Pattern.compile("[0-9a-f]{2}");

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
    if (text.length() != TracedEntry.TRACE_PARENT_LENGTH
        || !text.startsWith("00-")
        || text.charAt(SPAN_AT - 1) != '-'
        || text.charAt(FLAGS_AT - 1) != '-') {
      return SpanContext.getInvalid();
    }
    String traceId = text.substring(TRACE_AT, SPAN_AT - 1);
    String spanId = text.substring(SPAN_AT, FLAGS_AT - 1);
    String flags = text.substring(FLAGS_AT);
    if (!TraceId.isValid(traceId) || !SpanId.isValid(spanId) || !FLAGS.matcher(flags).matches()) {
      return SpanContext.getInvalid();
    }
    return SpanContext.createFromRemoteParent(
        traceId, spanId, TraceFlags.fromHex(flags, 0), TraceState.getDefault());
  }
}
