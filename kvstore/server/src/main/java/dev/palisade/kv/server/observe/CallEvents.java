package dev.palisade.kv.server.observe;

import dev.palisade.kv.edge.load.CallSubject;
import dev.palisade.kv.edge.observe.CallObserver;
import dev.palisade.kv.edge.observe.EndedCall;
import dev.palisade.kv.server.port.ErrorStatus;
import dev.palisade.kv.trace.Tracing;
import dev.palisade.proto.kv.NodeEvent;

/**
 * Remembers the calls that were refused or slow, and creates spans for those that are traced.
 * Thread-safe.
 */
public record CallEvents(RecentEvents events, Tracing tracing) implements CallObserver {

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
    NodeEvent.Builder event = NodeEvent.newBuilder();
    event
        .getCallBuilder()
        .setOperation(CallSubject.nameOf(call.kind()))
        .setSubject(CallSubject.shortened(call.subject()))
        .setCaller(call.caller())
        .setTookNanos(call.tookNanos())
        .addAllStages(call.stages());
    if (call.error() != null) {
      event.getCallBuilder().setError(ErrorStatus.shortened(call.error()));
    }
    events.add(event);
  }
}
