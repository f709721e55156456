package dev.palisade.kv.etcd.watch;

import dev.palisade.kv.edge.watch.EventEncoding;
import dev.palisade.kv.edge.watch.WatchSink;
import dev.palisade.kv.edge.watch.WatchStream;
import dev.palisade.kv.etcd.call.EtcdCaller;
import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.etcd.call.JoinedFragments;
import dev.palisade.kv.etcd.call.Scheduler;
import dev.palisade.proto.etcd.WatchCreateRequest;
import dev.palisade.proto.etcd.WatchRequest;
import dev.palisade.proto.etcd.WatchResponse;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.WatchItem;
import dev.palisade.proto.kv.WatchProgress;
import dev.palisade.proto.kv.WatchRevision;
import dev.palisade.proto.kv.WhoRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One client's stream of watches. Clients match {@code created} answers to their requests by order,
 * so it reads the next request only after it has answered a creation, and only while the client
 * reads. A request that comes within a wide revision waits for its end. Only for the thread that
 * serves clients.
 */
final class EtcdWatchStream implements StreamObserver<WatchRequest>, WatchSink {
  /** In an answer: no watch was created, or the progress is that of all watches. */
  private static final long NO_ID = -1;

  /** The most that a node sends. With many watches, the period between them grows. */
  private static final long NOTIFICATIONS_A_SECOND = 2_000;

  /**
   * Three of etcd's usual election timeouts. After "no leader" a client does not continue its
   * watches elsewhere, but lists all its keys again.
   */
  private static final long LEAST_LEADER_WAIT_NANOS = 3_000_000_000L;

  /**
   * A request that the edge has not answered yet. The edge may already measure its first events.
   *
   * @param compactedRevision see {@link EtcdWatch}
   */
  private record Creation(
      WatchCreateRequest request, long idAtEdge, long compactedRevision, boolean hasCurrentRoles) {
    EtcdWatch watch(long id) {
      return new EtcdWatch(id, idAtEdge, request, compactedRevision);
    }
  }

  private final EtcdNode node;
  private final long progressMillis;
  private final EtcdCaller caller = EtcdCaller.current();
  private final ServerCallStreamObserver<WatchResponse> client;
  private final EventSender events;
  private final WatchStream edge;
  private final WatchIds ids = new WatchIds();

  /** Watches that get a notification of progress as soon as the client reads. */
  private final SequencedSet<EtcdWatch> owedProgress = new LinkedHashSet<>(2);

  private @Nullable WatchRequest deferred;
  private @Nullable Creation creation;
  private Scheduler.@Nullable Timer periods;
  private long lastIdAtEdge;
  private boolean awaitsRequest;

  private boolean isClientDone;
  private boolean isOver;

  EtcdWatchStream(
      EtcdNode node,
      ServerCallStreamObserver<WatchResponse> client,
      SharedEvents events,
      long progressMillis) {
    this.progressMillis = progressMillis;
    this.node = node;
    this.client = client;
    this.events = new EventSender(node, events, this::tell, this::ready);
    edge = node.edge().watch(caller.connection(), caller.proof(), this);
  }

  /** Call it before the method of the service returns. */
  void begin() {
    client.disableAutoRequest();
    client.setOnCancelHandler(this::end);
    client.setOnCloseHandler(this::end);
    client.setOnReadyHandler(this::ready);
    if (caller.needsLeader() && node.lacksQuorum()) {
      fail(EtcdErrors.noLeader());
    }
    proceed();
  }

  private void ready() {
    edge.ready();
    proceed();
  }

  // From the client.

  @Override
  public void onNext(WatchRequest request) {
    if (events.isWithinRevision()) {
      deferred = request;
      return;
    }
    awaitsRequest = false;
    if (isOver) {
      return;
    }
    switch (request.getRequestUnionCase()) {
      case CREATE_REQUEST -> create(request.getCreateRequest());
      case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
      case PROGRESS_REQUEST -> edge.take(toEdge().setProgress(true).build());
      case REQUESTUNION_NOT_SET -> {} // etcd ignores it too.
    }
    proceed();
  }

  @Override
  public void onError(Throwable error) {
    end();
  }

  /** The client sends nothing more; its watches continue. */
  @Override
  public void onCompleted() {
    isClientDone = true;
    proceed();
  }

  private void create(WatchCreateRequest request) {
    String refusal = WatchStarts.refusalOf(request, ids);
    if (refusal == null) {
      start(new Creation(request, ++lastIdAtEdge, node.compactedRevision(), false));
    } else {
      refuseCreation(refusal);
    }
  }

  private void start(Creation next) {
    creation = next;
    edge.take(toEdge().addStart(WatchStarts.of(next.request(), next.idAtEdge())).build());
  }

  private void cancel(long id) {
    if (ids.isInUse(id)) {
      EtcdWatch watch = ids.free(id);
      tell(answerNow().setWatchId(id).setCanceled(true).build());
      if (watch != null) {
        edge.take(toEdge().addStop(watch.idAtEdge()).build());
      }
    }
  }

  /** Asks for the next request, or ends a stream on which nothing can happen anymore. */
  private void proceed() {
    if (isOver || events.isWithinRevision()) {
      return;
    }
    tellOwedProgress();
    if (deferred != null) {
      // Later, because the edge may still be sending.
      node.clients().execute(this::takeDeferred);
    }
    if (creation != null || deferred != null) {
      return;
    }
    if (isClientDone && ids.running().isEmpty()) {
      complete();
    } else if (!awaitsRequest && client.isReady()) {
      awaitsRequest = true;
      client.request(1);
    }
  }

  private void takeDeferred() {
    WatchRequest request = deferred;
    deferred = null;
    if (request != null) {
      onNext(request);
    }
  }

  // From the edge.

  @Override
  public EventEncoding encodingOf(long idAtEdge, long revision) {
    Creation asked = creation;
    EtcdWatch watch =
        asked != null && asked.idAtEdge() == idAtEdge ? asked.watch(NO_ID) : ids.atEdge(idAtEdge);
    return watch == null || watch.showsPrevious(revision)
        ? SharedEvents.WITH_PREVIOUS
        : SharedEvents.WITHOUT_PREVIOUS;
  }

  @Override
  public void joinFragments(long eventBytes) {
    events.joinFragments(eventBytes);
  }

  @Override
  public void send(dev.palisade.proto.kv.WatchResponse response) {
    for (WatchItem item : response.getItemsList()) {
      if (item.hasRevision()) {
        gather(ids.atEdge(item.getWatch()), item.getRevision());
        continue;
      }
      events.flush();
      Creation asked = creation;
      if (item.getProgress().getRequested()) {
        progressed(item.getProgress());
      } else if (asked != null && asked.idAtEdge() == item.getWatch()) {
        answerCreation(asked, item);
      } else if (item.hasEnded()) {
        ended(ids.atEdge(item.getWatch()), item.getEnded());
      }
    }
    events.flush();
    proceed();
  }

  private void gather(@Nullable EtcdWatch watch, WatchRevision revision) {
    if (watch != null) {
      watch.gotEvents();
      events.add(watch, revision);
    }
  }

  private void answerCreation(Creation asked, WatchItem item) {
    creation = null;
    Error why = item.getEnded();
    StatusRuntimeException ofStream = item.hasEnded() ? WatchEnds.ofStream(why) : null;
    if (item.hasStarted()) {
      // A client continues a watch from now on at the revision of this header.
      boolean isFromNow = asked.request().getStartRevision() == 0;
      created(asked, isFromNow ? answerAt(item.getStarted().getFromRevision() - 1) : answerNow());
    } else if (ofStream != null) {
      fail(ofStream);
    } else if (why.getCode() == ErrorCode.COMPACTED) {
      ended(created(asked, answerNow()), why);
    } else if (why.getCode() == ErrorCode.NOT_ALLOWED && !asked.hasCurrentRoles()) {
      startWithCurrentRoles(asked.request());
    } else {
      refuseCreation(WatchEnds.reasonOf(why));
    }
  }

  private EtcdWatch created(Creation asked, WatchResponse.Builder answer) {
    WatchCreateRequest request = asked.request();
    long id = ids.assign(request.getWatchId());
    EtcdWatch watch = asked.watch(id);
    ids.add(watch);
    if (watch.wantsProgress() && periods == null && !isOver) {
      beginPeriod();
    }
    tell(answer.setWatchId(id).setCreated(true).build());
    return watch;
  }

  /** A follower may not have applied a right that was just granted; after a read it has. */
  private void startWithCurrentRoles(WatchCreateRequest request) {
    Creation again = new Creation(request, ++lastIdAtEdge, node.compactedRevision(), true);
    creation = again;
    Operation.Builder read = Operation.newBuilder().setWho(WhoRequest.getDefaultInstance());
    // Later, because the edge is still sending.
    node.clients().execute(() -> node.runDetached(caller, read, _ -> start(again)));
  }

  private void refuseCreation(String reason) {
    tell(
        answerNow()
            .setWatchId(NO_ID)
            .setCreated(true)
            .setCanceled(true)
            .setCancelReason(reason)
            .build());
  }

  private void ended(@Nullable EtcdWatch watch, Error why) {
    StatusRuntimeException ofStream = WatchEnds.ofStream(why);
    events.breakOff();
    if (ofStream != null) {
      fail(ofStream);
    } else if (events.joined() != null) {
      // A message cannot be taken back. The client continues on a new stream, and learns the reason
      // there.
      fail(EtcdErrors.own(Status.UNAVAILABLE, why.getMessage()));
    } else if (watch != null) {
      ids.ended(watch);
      tell(WatchEnds.canceled(answerNow().setWatchId(watch.id()), why).build());
    }
  }

  private void beginPeriod() {
    long leastMillis = 1_000L * node.edge().figures().watching().open() / NOTIFICATIONS_A_SECOND;
    periods =
        node.clients()
            .schedule(
                this::endPeriod, Math.max(progressMillis, leastMillis), TimeUnit.MILLISECONDS);
  }

  private void endPeriod() {
    beginPeriod();
    for (EtcdWatch watch : ids.running()) {
      if (watch.endPeriod()) {
        owedProgress.add(watch);
      }
    }
    proceed();
  }

  private void tellOwedProgress() {
    while (!owedProgress.isEmpty() && isReady()) {
      EtcdWatch watch = owedProgress.removeFirst();
      long revision = edge.progressOf(watch.idAtEdge());
      if (revision != 0 && ids.atEdge(watch.idAtEdge()) != null) {
        tell(answerAt(revision).setWatchId(watch.id()).build());
      }
    }
  }

  /**
   * A client continues its watches after the revision of a notification. So one for all watches is
   * wrong if a watch starts later, and each of the others gets its own instead.
   */
  private void progressed(WatchProgress mark) {
    if (mark.getWatchesCount() == ids.running().size()) {
      // Without any watch, the edge does not follow the revisions.
      WatchResponse.Builder answer =
          ids.running().isEmpty() ? answerNow() : answerAt(mark.getRevision());
      tell(answer.setWatchId(NO_ID).build());
    } else {
      owedProgress.addAll(ids.running());
    }
  }

  @Override
  public boolean isReady() {
    JoinedFragments joined = events.joined();
    return !isOver && (joined == null ? client.isReady() : joined.isReady());
  }

  @Override
  public boolean wantsProgress() {
    return false;
  }

  @Override
  public boolean needsLeader() {
    return caller.needsLeader();
  }

  @Override
  public long leastLeaderWaitNanos() {
    return LEAST_LEADER_WAIT_NANOS;
  }

  /** Does nothing: some requests never reach the edge, so {@link #proceed} decides. */
  @Override
  public void request(int messages) {}

  @Override
  public void complete() {
    if (!isOver) {
      end();
      client.onCompleted();
    }
  }

  @Override
  public void refuse(String why) {
    fail(EtcdErrors.own(Status.INVALID_ARGUMENT, why));
  }

  private void fail(StatusRuntimeException error) {
    if (!isOver) {
      end();
      client.onError(error);
    }
  }

  private void end() {
    isOver = true;
    edge.end();
    if (periods != null) {
      periods.cancel();
    }
  }

  private void tell(WatchResponse answer) {
    if (!isOver) {
      client.onNext(answer);
    }
  }

  private WatchResponse.Builder answerAt(long revision) {
    return WatchResponse.newBuilder().setHeader(node.header(revision));
  }

  private WatchResponse.Builder answerNow() {
    return WatchResponse.newBuilder().setHeader(node.header());
  }

  private static dev.palisade.proto.kv.WatchRequest.Builder toEdge() {
    return dev.palisade.proto.kv.WatchRequest.newBuilder();
  }
}
