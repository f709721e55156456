package dev.palisade.kv.edge.observe;

import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation.RequestCase;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.DurationCounts;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the operations of clients by their kind, by how they ended and by how long they took, for
 * observers. It knows nothing of their content. Thread-safe; counting allocates nothing.
 */
public final class OperationCounts {
  /** All kinds of operations. */
  public static final List<RequestCase> KINDS = List.of(RequestCase.values());

  /** All reasons to refuse or end an operation. */
  public static final List<ErrorCode> ERRORS = List.of(ErrorCode.values());

  /** The counts of one kind. */
  private static final class OfKind {
    private final AtomicLong arrived = new AtomicLong();
    private final AtomicLong succeeded = new AtomicLong();
    private final Map<ErrorCode, AtomicLong> failed = new EnumMap<>(ErrorCode.class);
    private final DurationCounts times = new DurationCounts();

    OfKind() {
      ERRORS.forEach(error -> failed.put(error, new AtomicLong()));
    }

    AtomicLong failed(ErrorCode reason) {
      return Objects.requireNonNull(failed.get(reason));
    }
  }

  private final Map<RequestCase, OfKind> kinds = new EnumMap<>(RequestCase.class);
  private final DurationCounts untilAdmitted = new DurationCounts();
  private final DurationCounts untilProposed = new DurationCounts();
  private final DurationCounts untilConfirmed = new DurationCounts();
  private final DurationCounts untilRead = new DurationCounts();
  private final DurationCounts untilAnswered = new DurationCounts();

  OperationCounts() {
    KINDS.forEach(kind -> kinds.put(kind, new OfKind()));
  }

  private OfKind of(RequestCase kind) {
    return Objects.requireNonNull(kinds.get(kind));
  }

  public void arrived(RequestCase kind) {
    of(kind).arrived.incrementAndGet();
  }

  /** It was refused before it was admitted. */
  public void refused(RequestCase kind, ErrorCode reason) {
    of(kind).failed(reason).incrementAndGet();
  }

  /** An admitted operation has this result, which it got after this time. */
  void ended(RequestCase kind, Result.Builder result, long nanos) {
    if (result.hasError()) {
      refused(kind, result.getError().getCode());
    } else {
      of(kind).succeeded.incrementAndGet();
    }
    of(kind).times.record(nanos);
  }

  /** How many of this kind have arrived. */
  public long arrivedOf(RequestCase kind) {
    return of(kind).arrived.get();
  }

  /** How many of this kind ended without an error. */
  public long succeededOf(RequestCase kind) {
    return of(kind).succeeded.get();
  }

  /** How many of this kind ended for this reason, refused ones included. */
  public long failedOf(RequestCase kind, ErrorCode reason) {
    return of(kind).failed(reason).get();
  }

  /** The same for all kinds together. */
  public long failedWith(ErrorCode reason) {
    return KINDS.stream().mapToLong(kind -> failedOf(kind, reason)).sum();
  }

  /** How many ended with an error. Clients sometimes ask followers, which does not count. */
  public long failures() {
    return ERRORS.stream()
        .filter(reason -> reason != ErrorCode.NOT_LEADER)
        .mapToLong(this::failedWith)
        .sum();
  }

  /** How long admitted operations of this kind took, whatever their result. */
  public DurationCounts timesOf(RequestCase kind) {
    return of(kind).times;
  }

  /** How long operations waited from their arrival until the replica got them. */
  public DurationCounts untilAdmitted() {
    return untilAdmitted;
  }

  /** How long mutations waited from their arrival until they were proposed. */
  public DurationCounts untilProposed() {
    return untilProposed;
  }

  /** How long reads waited from their arrival until a majority confirmed the leader. */
  public DurationCounts untilConfirmed() {
    return untilConfirmed;
  }

  /** How long reads took from that confirmation until the state was read. */
  public DurationCounts untilRead() {
    return untilRead;
  }

  /** How long results took from the state machine to the connection. */
  public DurationCounts untilAnswered() {
    return untilAnswered;
  }
}
