package dev.palisade.kv.trace;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.common.InstrumentationLibraryInfo;
import io.opentelemetry.sdk.common.InstrumentationScopeInfo;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.data.EventData;
import io.opentelemetry.sdk.trace.data.LinkData;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.data.StatusData;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A span that is made after its end, in the form that exporters take. The SDK's own spans are made
 * to be started and changed by many threads, which costs several times as much. Not thread-safe.
 */
@SuppressWarnings("deprecation") // SpanData still requires the old name of a scope.
final class EndedSpan implements SpanData {
  private static final AttributeKey<Long> NODE = AttributeKey.longKey("palisade.node");
  private static final InstrumentationScopeInfo SCOPE =
      InstrumentationScopeInfo.create("dev.palisade");

  /**
   * @param parent an invalid one for none
   */
  record Ids(SpanContext own, SpanContext parent) {}

  private final Resource resource;
  private final String name;
  private final Ids ids;
  private final long beganEpochNanos;
  private final long endedEpochNanos;
  private SpanKind kind = SpanKind.INTERNAL;
  private StatusData status = StatusData.unset();
  private Attributes about = Attributes.empty();
  private List<LinkData> links = List.of();

  EndedSpan(Resource resource, String name, Ids ids, long beganEpochNanos, long endedEpochNanos) {
    this.resource = resource;
    this.name = name;
    this.ids = ids;
    this.beganEpochNanos = beganEpochNanos;
    this.endedEpochNanos = endedEpochNanos;
  }

  /** Names the node that completed it. */
  EndedSpan by(long node) {
    about = Attributes.of(NODE, node);
    return this;
  }

  /**
   * Marks it as the span of a whole call.
   *
   * @param problem why the call failed; null if it succeeded
   */
  void served(@Nullable String problem) {
    kind = SpanKind.SERVER;
    status = problem == null ? status : StatusData.create(StatusCode.ERROR, problem);
  }

  void linkTo(SpanContext other) {
    links = List.of(LinkData.create(other));
  }

  @Override
  public String getName() {
    return name;
  }

  @Override
  public SpanKind getKind() {
    return kind;
  }

  @Override
  public SpanContext getSpanContext() {
    return ids.own;
  }

  @Override
  public SpanContext getParentSpanContext() {
    return ids.parent;
  }

  @Override
  public StatusData getStatus() {
    return status;
  }

  @Override
  public long getStartEpochNanos() {
    return beganEpochNanos;
  }

  @Override
  public long getEndEpochNanos() {
    return endedEpochNanos;
  }

  @Override
  public Attributes getAttributes() {
    return about;
  }

  @Override
  public List<LinkData> getLinks() {
    return links;
  }

  @Override
  public List<EventData> getEvents() {
    return List.of();
  }

  @Override
  public boolean hasEnded() {
    return true;
  }

  @Override
  public int getTotalRecordedEvents() {
    return 0;
  }

  @Override
  public int getTotalRecordedLinks() {
    return links.size();
  }

  @Override
  public int getTotalAttributeCount() {
    return about.size();
  }

  @Override
  public Resource getResource() {
    return resource;
  }

  @Override
  public InstrumentationScopeInfo getInstrumentationScopeInfo() {
    return SCOPE;
  }

  @Override
  public InstrumentationLibraryInfo getInstrumentationLibraryInfo() {
    return InstrumentationLibraryInfo.create(SCOPE.getName(), null);
  }
}
