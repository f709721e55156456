package dev.palisade.client;

import dev.palisade.client.internal.engine.EngineCounts;
import dev.palisade.client.internal.transport.Dispatcher;
import dev.palisade.client.internal.transport.JvmPlatform;
import dev.palisade.client.internal.transport.WatchDispatcher;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;

/**
 * A client of one cluster. Thread-safe. Create one and share it, because it sends concurrent calls
 * together.
 *
 * <p>Every call ends in one of three ways. It returns a result. Or it throws a {@link
 * RefusedException}: it was not applied and never will be. Or it throws an {@link
 * UnknownOutcomeException}: it may or may not be applied, now or later. The {@code …Async} methods
 * complete their futures in the same three ways, on the client's own thread unless {@link
 * PalisadeClientBuilder#callbackExecutor} is set; a callback must not block that thread. Cancelling
 * a future does not cancel the call.
 *
 * <p>Concurrent calls have no order. Strings are sent as UTF-8.
 */
public final class PalisadeClient implements AutoCloseable {
  private final Dispatcher dispatcher;
  private final Calls calls;
  private final Fences fences;
  private final Nodes nodes;
  private final Roles roles;
  private final Quotas quotas;
  private final WatchDispatcher watches;
  private final Views views;
  private final Ownership ownership;
  private final JvmPlatform platform;

  PalisadeClient(
      Dispatcher dispatcher,
      WatchDispatcher watches,
      Calls calls,
      Ownership ownership,
      JvmPlatform platform) {
    this.platform = platform;
    this.dispatcher = dispatcher;
    this.calls = calls;
    this.watches = watches;
    this.ownership = ownership;
    views = new Views(calls, watches);
    fences = new Fences(calls);
    roles = new Roles(calls);
    quotas = new Quotas(calls);
    nodes = new Nodes(dispatcher.channels(), calls);
  }

  /** The settings of a new client; only the endpoints are required. */
  public static PalisadeClientBuilder builder() {
    return new PalisadeClientBuilder();
  }

  /**
   * The state of the circuit breaker of each endpoint that this client has tried, sorted by
   * endpoint. For monitoring: the client itself already avoids endpoints that fail.
   */
  public Map<String, CircuitState> circuits() {
    Map<String, CircuitState> states = new TreeMap<>();
    dispatcher
        .circuits()
        .forEach((endpoint, state) -> states.put(endpoint, CircuitState.valueOf(state.name())));
    return states;
  }

  /**
   * The identity of the cluster that answered last; 0 before the first answer, and if that cluster
   * has none. It differs for each cluster that starts empty, and after each restore.
   */
  public long cluster() {
    return calls.origins().current();
  }

  /** What this client has done so far. For observers. */
  public ClientCounts counts() {
    EngineCounts counts = dispatcher.counts();
    return new ClientCounts(counts.retries(), counts.throttled(), counts.sessions());
  }

  // ---- put

  /**
   * Sets one key. A key has 1 to 4,096 bytes, a value up to the leader's max-request-bytes: 1.5 MiB
   * by default.
   */
  public PutResult put(Bytes key, Bytes value) {
    return put(key, value, WriteOptions.none());
  }

  public PutResult put(Bytes key, Bytes value, WriteOptions options) {
    return calls.await(KvRequests.put(key, value, options));
  }

  public PutResult put(String key, String value) {
    return put(Bytes.of(key), Bytes.of(value));
  }

  public PutResult put(String key, String value, WriteOptions options) {
    return put(Bytes.of(key), Bytes.of(value), options);
  }

  public CompletableFuture<PutResult> putAsync(Bytes key, Bytes value) {
    return putAsync(key, value, WriteOptions.none());
  }

  public CompletableFuture<PutResult> putAsync(Bytes key, Bytes value, WriteOptions options) {
    return calls.start(KvRequests.put(key, value, options));
  }

  // ---- get

  /** Reads one key, linearizably. */
  public GetResult get(Bytes key) {
    return get(key, ReadOptions.linearizable());
  }

  public GetResult get(Bytes key, ReadOptions options) {
    return calls.await(KvRequests.get(key, options));
  }

  public GetResult get(String key) {
    return get(Bytes.of(key));
  }

  public GetResult get(String key, ReadOptions options) {
    return get(Bytes.of(key), options);
  }

  public CompletableFuture<GetResult> getAsync(Bytes key) {
    return getAsync(key, ReadOptions.linearizable());
  }

  public CompletableFuture<GetResult> getAsync(Bytes key, ReadOptions options) {
    return calls.start(KvRequests.get(key, options));
  }

  /** As {@link #get}, but it also tells when a key was deleted. */
  public LastChange lastChange(Bytes key, ReadOptions options) {
    return calls.await(KvRequests.lastChange(key, options));
  }

  // ---- delete

  /** Deletes one key; does nothing if it does not exist. */
  public DeleteResult delete(Bytes key) {
    return delete(KeyRange.key(key), WriteOptions.none());
  }

  public DeleteResult delete(String key) {
    return delete(Bytes.of(key));
  }

  /** Deletes the keys of a range, at one revision. */
  public DeleteResult delete(KeyRange range) {
    return delete(range, WriteOptions.none());
  }

  public DeleteResult delete(KeyRange range, WriteOptions options) {
    return calls.await(KvRequests.delete(range, options));
  }

  public CompletableFuture<DeleteResult> deleteAsync(KeyRange range) {
    return deleteAsync(range, WriteOptions.none());
  }

  public CompletableFuture<DeleteResult> deleteAsync(KeyRange range, WriteOptions options) {
    return calls.start(KvRequests.delete(range, options));
  }

  // ---- range

  /**
   * Reads the pairs of a range in key order, linearizably: at most 10,000 pairs, and 1 MiB or one
   * larger pair.
   */
  public RangeResult range(KeyRange range) {
    return range(RangeQuery.over(range), ReadOptions.linearizable());
  }

  public RangeResult range(RangeQuery query) {
    return range(query, ReadOptions.linearizable());
  }

  public RangeResult range(RangeQuery query, ReadOptions options) {
    return calls.await(KvRequests.range(query, options));
  }

  /**
   * The pairs of a range of any size. The iteration reads them page by page, all as of the revision
   * of the first page. Each {@link Iterable#iterator} starts from the beginning. An iteration
   * throws what {@link #range} throws, and a {@link CompactedException} if the store compacts its
   * revision before it ends.
   *
   * @param query its limit is the size of a page; it must not only count, or be sorted by anything
   *     but keys
   */
  public Iterable<KeyValue> rangePages(RangeQuery query, ReadOptions options) {
    if (query.shape() == RangeQuery.Shape.COUNT) {
      throw new IllegalArgumentException(
          "a query that only counts has no pages; use range() instead of rangePages()");
    }
    if (!query.isInKeyOrder()) {
      throw new IllegalArgumentException(
          "only a query that is sorted by key has pages; use range() with a limit");
    }
    return () -> new RangePages(pagesOfOneCluster(), query, options);
  }

  /** Reads the pairs of a range of any size, linearizably. */
  public Iterable<KeyValue> rangePages(RangeQuery query) {
    return rangePages(query, ReadOptions.linearizable());
  }

  /** Reads pages from the cluster that gave the first one. */
  private BiFunction<RangeQuery, ReadOptions, RangeResult> pagesOfOneCluster() {
    AtomicLong cluster = new AtomicLong(Origins.UNKNOWN);
    return (query, options) -> {
      Request<RangeResult> page = KvRequests.range(query, options).of(cluster.get());
      RangeResult result = calls.await(page);
      cluster.compareAndSet(Origins.UNKNOWN, page.cluster());
      return result;
    };
  }

  public CompletableFuture<RangeResult> rangeAsync(RangeQuery query) {
    return rangeAsync(query, ReadOptions.linearizable());
  }

  public CompletableFuture<RangeResult> rangeAsync(RangeQuery query, ReadOptions options) {
    return calls.start(KvRequests.range(query, options));
  }

  // ---- transactions

  /** Begins a transaction. */
  public Txn txn() {
    return new Txn(calls);
  }

  /**
   * Sets a key if it has an expected value. If it has another value, the call throws nothing: the
   * result says so and contains the current version.
   */
  public CompareAndSetResult compareAndSet(Bytes key, Bytes expected, Bytes value) {
    return compareAndSet(key, expected, value, WriteOptions.none());
  }

  public CompareAndSetResult compareAndSet(
      Bytes key, Bytes expected, Bytes value, WriteOptions options) {
    return compareAndSetOf(compareAndSetTxn(key, expected, value, options).commit());
  }

  public CompareAndSetResult compareAndSet(String key, String expected, String value) {
    return compareAndSet(Bytes.of(key), Bytes.of(expected), Bytes.of(value));
  }

  public CompletableFuture<CompareAndSetResult> compareAndSetAsync(
      Bytes key, Bytes expected, Bytes value, WriteOptions options) {
    return compareAndSetTxn(key, expected, value, options)
        .commitAsync()
        .thenApply(PalisadeClient::compareAndSetOf);
  }

  private Txn compareAndSetTxn(Bytes key, Bytes expected, Bytes value, WriteOptions options) {
    return txn().ifValueEquals(key, expected).thenPut(key, value, options).orElseGet(key);
  }

  private static CompareAndSetResult compareAndSetOf(TxnResult result) {
    Optional<KeyValue> actual =
        result.succeeded() ? Optional.empty() : ((GetResult) result.results().get(0)).kv();
    return new CompareAndSetResult(result.succeeded(), actual, result.revision(), result.hlc());
  }

  // ---- watches

  /** The changes of these keys from now on. */
  public Watch watch(KeyRange range) {
    return watch(range, WatchOptions.fromNow());
  }

  /** The changes of these keys: a publisher, and an iterator that waits for them. */
  public Watch watch(KeyRange range, WatchOptions options) {
    return new Watch(watches, range, options, calls);
  }

  /** As {@link #view(KeyRange, long)}, with a limit of 64 MiB. */
  public View view(KeyRange range) {
    return view(range, Views.DEFAULT_MAX_BYTES);
  }

  /**
   * Reads these keys, and returns a local copy that follows the store until it is closed. The
   * caller needs the rights to read and to watch them.
   *
   * @param maxBytes the limit of {@link ViewSnapshot#bytes}
   * @throws TooLargeException if the pairs exceed it
   */
  public View view(KeyRange range, long maxBytes) {
    return views.open(range, maxBytes);
  }

  // ---- the rest

  /**
   * Drops the versions that no read at or after a revision can see. Returns the compacted revision.
   *
   * @param revision at most the current one
   */
  public long compact(long revision) {
    return calls.await(KvRequests.compact(revision, 0));
  }

  public CompletableFuture<Long> compactAsync(long revision) {
    return calls.start(KvRequests.compact(revision, 0));
  }

  /**
   * Compacts all but this many of the newest revisions; those that a restore skipped do not count.
   * Returns the compacted revision.
   */
  public long compactKeeping(long revisions) {
    if (revisions < 1) {
      throw new IllegalArgumentException(
          "cannot keep " + revisions + " revisions; give at least 1");
    }
    return calls.await(KvRequests.compact(0, revisions));
  }

  /** Fences and protected prefixes. */
  public Fences fences() {
    return fences;
  }

  /** Leases, which this client renews. */
  public Leases leases() {
    return ownership.leases();
  }

  /** Locks with a queue and fencing tokens. */
  public Locks locks() {
    return ownership.locks();
  }

  /** Elections of one leader among several candidates. */
  public Elections elections() {
    return ownership.elections();
  }

  /** Roles and principals: who may do what. */
  public Roles roles() {
    return roles;
  }

  /** How many bytes the keys below a prefix may take. */
  public Quotas quotas() {
    return quotas;
  }

  /** Calls to one chosen node, for operators. */
  public Nodes nodes() {
    return nodes;
  }

  /** Short for {@code nodes().status(endpoint)}. */
  public NodeStatus status(String endpoint) {
    return nodes.status(endpoint);
  }

  /**
   * Tells the holders of leases, locks and leaderships, and releases each once its listeners have
   * returned, or after 5 s. No new one begins meanwhile, but other calls still work. Waits for the
   * releases until the store has confirmed none for 3 s, and logs those that are left.
   *
   * <p>Then ends every call in flight: mutations that were already sent end with an {@link
   * UnknownOutcomeException}, all other calls with a {@link ClientClosedException}. It does all
   * this also on an interrupted thread, whose flag stays set. Calling it again does nothing.
   */
  @Override
  public void close() {
    if (ownership.mayAwaitCaller()) {
      return; // Any other thread waits too: it may be about to end the JVM.
    }
    ownership.close();
    views.close();
    watches.close();
    dispatcher.close();
    platform.close();
  }
}
