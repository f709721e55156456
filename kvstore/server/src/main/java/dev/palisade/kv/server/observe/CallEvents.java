package dev.palisade.kv.server.observe;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.observe.CallObserver;
import dev.palisade.kv.edge.observe.EndedCall;
import dev.palisade.kv.server.port.ErrorStatus;
import dev.palisade.kv.trace.Tracing;
import dev.palisade.proto.kv.NodeEvent;
import java.util.Locale;

/**
 * Remembers the calls that were refused or slow, and creates spans for those that are traced.
 * Thread-safe.
 */
public final class CallEvents implements CallObserver {
  private static final int MOST_SUBJECT_BYTES = 256;

  private final RecentEvents events;
  private final Tracing tracing;

  public CallEvents(Observers observers) {
    this.events = observers.recent();
    this.tracing = observers.tracing();
  }

  @Override
  public String begin(String traceParent) {
    return tracing.begin(traceParent);
  }

  @Override
  public void ended(EndedCall call) {
    if (!call.span().isEmpty()) {
      tracing.ended(call);
    }
    if (call.isNotable()) {
      remember(call);
    }
  }

  private void remember(EndedCall call) {
    ByteString subject = call.subject();
    if (subject.size() > MOST_SUBJECT_BYTES) { // Copied, so that the rest need not be kept.
      subject = ByteString.copyFrom(subject.toByteArray(), 0, MOST_SUBJECT_BYTES);
    }
    NodeEvent.Builder event = NodeEvent.newBuilder();
    event
        .getCallBuilder()
        .setOperation(call.kind().name().toLowerCase(Locale.ROOT).replace('_', ' '))
        .setSubject(subject)
        .setTookNanos(call.tookNanos())
        .addAllStages(call.stages());
    if (call.error() != null) {
      event.getCallBuilder().setError(ErrorStatus.shortened(call.error()));
    }
    events.add(event);
  }
}
