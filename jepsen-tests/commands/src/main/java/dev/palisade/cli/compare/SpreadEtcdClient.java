package dev.palisade.cli.compare;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.palisade.cli.bench.BenchKeys;
import dev.palisade.cli.driver.KubernetesWork;
import dev.palisade.cli.rig.PlainCall;
import dev.palisade.harness.cluster.ClientTls;
import dev.palisade.harness.net.Address;
import dev.palisade.proto.etcd.Compare;
import dev.palisade.proto.etcd.Event;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.TxnResponse;
import dev.palisade.proto.etcd.WatchCreateRequest;
import dev.palisade.proto.etcd.WatchGrpc;
import dev.palisade.proto.etcd.WatchRequest;
import dev.palisade.proto.etcd.WatchResponse;
import dev.palisade.raft.Endpoint;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;

/** A client of etcd's gRPC API with one connection to each node, which it calls in turn. */
final class SpreadEtcdClient implements KubernetesWork {
  static final int WATCHES = 100;
  private static final int PAGE_KEYS = 500;
  private static final int LARGE_PAGE_KEYS = 10_000;
  private static final long TIMEOUT_SECONDS = 15;
  private static final RangeRequest FIRST_PAGE =
      RangeRequest.newBuilder()
          .setKey(key(0))
          .setRangeEnd(key(99_999_999))
          .setLimit(PAGE_KEYS)
          .build();

  private final List<ManagedChannel> channels;
  private final AtomicInteger turn = new AtomicInteger();
  private final Map<ByteString, Long> revisions = new ConcurrentHashMap<>();

  /** By key, the event for which an update waits. */
  private final Map<ByteString, CompletableFuture<Event>> awaited = new ConcurrentHashMap<>();

  private final Map<Integer, RangeRequest> nextPages = new ConcurrentHashMap<>();

  SpreadEtcdClient(List<String> endpoints) {
    this(endpoints, ClientTls.NONE);
  }

  SpreadEtcdClient(List<String> endpoints, ClientTls tls) {
    channels = endpoints.stream().map(each -> connect(Endpoint.parse(each), tls)).toList();
  }

  private static ManagedChannel connect(Endpoint node, ClientTls tls) {
    return tls.channel(new Address(node.host(), node.port()))
        .directExecutor()
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .build();
  }

  @Override
  public CompletionStage<?> put(byte[] key, byte[] value) {
    return call(KVGrpc.getPutMethod(), putOf(UnsafeByteOperations.unsafeWrap(key), value));
  }

  @Override
  public CompletionStage<?> get(byte[] key) {
    return call(KVGrpc.getRangeMethod(), getOf(UnsafeByteOperations.unsafeWrap(key)));
  }

  @Override
  public void watch(int keys) {
    readAll(FIRST_PAGE.toBuilder().setKeysOnly(true), this::learn);
    for (int watch = 0; watch < WATCHES; watch++) {
      WatchCreateRequest.Builder part =
          WatchCreateRequest.newBuilder()
              .setKey(key(keys * watch / WATCHES))
              .setRangeEnd(key(keys * (watch + 1) / WATCHES))
              .setPrevKv(true);
      open(part, this::deliver);
    }
  }

  /** Follows all keys with one watch, and passes on each new value. */
  void watchAll(Consumer<ByteString> values) {
    open(
        WatchCreateRequest.newBuilder()
            .setKey(FIRST_PAGE.getKey())
            .setRangeEnd(FIRST_PAGE.getRangeEnd())
            .setPrevKv(true),
        event -> values.accept(event.getKv().getValue()));
  }

  /** Puts a key if it is as this client has left it, and reads it otherwise. */
  CompletionStage<?> compareAndPut(int number, byte[] value) {
    ByteString key = key(number);
    return putIfUnchanged(key, value)
        .thenAccept(
            answer -> {
              if (answer.getSucceeded()) {
                revisions.put(key, answer.getHeader().getRevision());
              } else {
                learnFrom(answer);
              }
            });
  }

  /** Starts one transaction that puts the keys with these numbers. */
  CompletableFuture<?> putAll(int from, int toExclusive, BenchKeys content) {
    TxnRequest.Builder all = TxnRequest.newBuilder();
    for (int number = from; number < toExclusive; number++) {
      all.addSuccess(
          RequestOp.newBuilder().setRequestPut(putOf(key(number), content.value(number))));
    }
    return call(KVGrpc.getTxnMethod(), all.build());
  }

  long count() {
    return call(KVGrpc.getRangeMethod(), FIRST_PAGE.toBuilder().setCountOnly(true).build())
        .join()
        .getCount();
  }

  long revision() {
    return call(KVGrpc.getRangeMethod(), getOf(key(0))).join().getHeader().getRevision();
  }

  /** Reads all keys and values of a revision, and returns their number. */
  long list(long revision) {
    return readAll(FIRST_PAGE.toBuilder().setRevision(revision), _ -> {});
  }

  /** Watches all keys from after one revision up to another, and returns the number of events. */
  long catchUp(long afterRevision, long lastRevision) {
    if (lastRevision == afterRevision) {
      return 0;
    }
    AtomicInteger events = new AtomicInteger();
    CompletableFuture<Integer> done = new CompletableFuture<>();
    WatchCreateRequest.Builder all =
        WatchCreateRequest.newBuilder()
            .setKey(FIRST_PAGE.getKey())
            .setRangeEnd(FIRST_PAGE.getRangeEnd())
            .setStartRevision(afterRevision + 1)
            .setPrevKv(true);
    open(
        all,
        event -> {
          int seen = events.incrementAndGet();
          if (event.getKv().getModRevision() >= lastRevision) {
            done.complete(seen);
          }
        });
    int before = -1;
    while (!done.isDone() && events.get() > before) {
      before = events.get();
      done.copy().completeOnTimeout(0, TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    }
    if (!done.isDone()) {
      throw new IllegalStateException(
          "a watch got no event for %d s before it reached revision %d"
              .formatted(TIMEOUT_SECONDS, lastRevision));
    }
    return done.join();
  }

  private long readAll(RangeRequest.Builder first, Consumer<KeyValue> reader) {
    RangeRequest request = first.setLimit(LARGE_PAGE_KEYS).build();
    long keys = 0;
    RangeResponse page;
    do {
      page = call(KVGrpc.getRangeMethod(), request).join();
      page.getKvsList().forEach(reader);
      keys += page.getKvsCount();
      request = after(request, page);
    } while (page.getMore());
    return keys;
  }

  private void open(WatchCreateRequest.Builder watch, Consumer<Event> reader) {
    Events events = new Events(reader);
    WatchGrpc.newStub(nextChannel())
        .watch(events)
        .onNext(WatchRequest.newBuilder().setCreateRequest(watch).build());
    events.created.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
  }

  private void deliver(Event event) {
    learn(event.getKv());
    CompletableFuture<Event> update = awaited.get(event.getKv().getKey());
    if (update != null && event.hasPrevKv()) {
      update.complete(event);
    }
  }

  @Override
  public CompletionStage<?> update(int number, byte[] value) {
    CompletableFuture<Event> event = new CompletableFuture<>();
    int free = number;
    while (awaited.putIfAbsent(key(free), event) != null) {
      free = (free + 1) % revisions.size();
    }
    ByteString key = key(free);
    return putIfUnchanged(key, value)
        .thenAccept(this::requireSuccess)
        .thenCompose(_ -> event.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS))
        .whenComplete((_, _) -> awaited.remove(key));
  }

  private CompletableFuture<TxnResponse> putIfUnchanged(ByteString key, byte[] value) {
    Compare.Builder unchanged =
        Compare.newBuilder()
            .setKey(key)
            .setTarget(Compare.CompareTarget.MOD)
            .setModRevision(revisions.getOrDefault(key, 0L));
    TxnRequest request =
        TxnRequest.newBuilder()
            .addCompare(unchanged)
            .addSuccess(RequestOp.newBuilder().setRequestPut(putOf(key, value)))
            .addFailure(RequestOp.newBuilder().setRequestRange(getOf(key)))
            .build();
    return call(KVGrpc.getTxnMethod(), request);
  }

  private void requireSuccess(TxnResponse response) {
    if (!response.getSucceeded()) {
      learnFrom(response);
      throw new IllegalStateException("the key had changed");
    }
  }

  private void learnFrom(TxnResponse failed) {
    failed.getResponses(0).getResponseRange().getKvsList().forEach(this::learn);
  }

  private void learn(KeyValue pair) {
    revisions.put(pair.getKey(), pair.getModRevision());
  }

  @Override
  public CompletionStage<?> listPage(int slot) {
    RangeRequest request = nextPages.getOrDefault(slot, FIRST_PAGE);
    nextPages.remove(slot);
    return call(KVGrpc.getRangeMethod(), request)
        .thenAccept(page -> nextPages.put(slot, after(request, page)));
  }

  /** All pages of a list are read at the revision of the first. */
  private static RangeRequest after(RangeRequest request, RangeResponse page) {
    if (!page.getMore()) {
      return FIRST_PAGE;
    }
    long revision =
        request.getRevision() == 0 ? page.getHeader().getRevision() : request.getRevision();
    ByteString next = page.getKvsList().getLast().getKey().concat(ByteString.copyFrom(new byte[1]));
    return request.toBuilder().setKey(next).setRevision(revision).build();
  }

  private static ByteString key(int number) {
    return UnsafeByteOperations.unsafeWrap(BenchKeys.key(number));
  }

  private static PutRequest putOf(ByteString key, byte[] value) {
    return PutRequest.newBuilder()
        .setKey(key)
        .setValue(UnsafeByteOperations.unsafeWrap(value))
        .build();
  }

  private static RangeRequest getOf(ByteString key) {
    return RangeRequest.newBuilder().setKey(key).build();
  }

  private <Q, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request) {
    return PlainCall.of(method, request, Function.<R>identity())
        .start(
            nextChannel(),
            CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS));
  }

  private ManagedChannel nextChannel() {
    return channels.get(Math.floorMod(turn.getAndIncrement(), channels.size()));
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }

  /** One watch. If it ends, the updates of its keys fail, because their events do not come. */
  private static final class Events implements StreamObserver<WatchResponse> {
    private final CompletableFuture<WatchResponse> created = new CompletableFuture<>();
    private final Consumer<Event> reader;

    Events(Consumer<Event> reader) {
      this.reader = reader;
    }

    @Override
    public void onNext(WatchResponse response) {
      created.complete(response);
      response.getEventsList().forEach(reader);
    }

    @Override
    public void onError(Throwable failure) {
      created.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
      onError(new IllegalStateException("the store ended a watch"));
    }
  }
}
