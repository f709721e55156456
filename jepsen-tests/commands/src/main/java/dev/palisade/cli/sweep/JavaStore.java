package dev.palisade.cli.sweep;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.ElectionListener;
import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedLock;
import dev.palisade.client.KeyRange;
import dev.palisade.client.Leadership;
import dev.palisade.client.Lease;
import dev.palisade.client.LossReason;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeClientBuilder;
import dev.palisade.client.Txn;
import dev.palisade.client.View;
import dev.palisade.client.WatchIterator;
import dev.palisade.client.WatchOptions;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Palisade, through the Java client. */
final class JavaStore implements Store {
  private static final AcquireOptions OPTIONS = AcquireOptions.ttl(TTL);

  private final PalisadeClientBuilder clients;
  private final PalisadeClient client;

  JavaStore(PalisadeClientBuilder clients) {
    this.clients = clients;
    client = clients.build();
  }

  @Override
  public void put(String key, String value) {
    client.put(key, value);
  }

  @Override
  public String get(String key) {
    return client.get(key).text().orElseThrow();
  }

  @Override
  public long txn(Map<String, String> pairs) {
    Txn txn = client.txn().ifAbsent("absent");
    for (Map.Entry<String, String> pair : pairs.entrySet()) {
      txn = txn.thenPut(pair.getKey(), pair.getValue());
    }
    return txn.commit().revision();
  }

  @Override
  public long range(String prefix) {
    return client.range(KeyRange.prefix(prefix)).kvs().size();
  }

  @Override
  public void delete(String prefix) {
    client.delete(KeyRange.prefix(prefix));
  }

  @Override
  public Events watch(String prefix, long fromRevision) {
    WatchIterator watch =
        client.watch(KeyRange.prefix(prefix), WatchOptions.fromRevision(fromRevision)).iterator();
    return new Events() {
      @Override
      public void await(int changes) {
        int seen = 0;
        while (seen < changes) {
          seen += watch.next().changes().size();
        }
      }

      @Override
      public void close() {
        watch.close();
      }
    };
  }

  @Override
  public long view(String prefix) {
    try (View view = client.view(KeyRange.prefix(prefix))) {
      return view.snapshot().asMap().size();
    }
  }

  @Override
  public void lease() {
    try (Lease lease = client.leases().grant(TTL)) {
      if (!client.leases().renew(lease.id())) {
        throw new IllegalStateException("a new lease has ended");
      }
    }
  }

  @Override
  public void lock(Lock kind, String name) {
    switch (kind) {
      case EXCLUSIVE -> client.locks().acquire(name, OPTIONS).close();
      case SHARED -> client.locks().acquire(name, OPTIONS.shared()).close();
      case PERMITS -> client.locks().acquire(name, OPTIONS.permits(1, PERMITS)).close();
      case ETCD -> client.locks().acquire(name, OPTIONS.etcd()).close();
      case REENTRANT -> {
        FencedLock lock = client.locks().get(name, OPTIONS);
        var _ = lock.lockAndGetToken();
        lock.unlock();
      }
    }
  }

  @Override
  public void lead(String election) throws InterruptedException {
    CountDownLatch elected = new CountDownLatch(1);
    ElectionListener listener =
        new ElectionListener() {
          @Override
          public void onElected(FenceToken token) {
            elected.countDown();
          }

          @Override
          public void onRevoked(LossReason reason) {}
        };
    try (Leadership _ = client.elections().join(election, OPTIONS, listener)) {
      elected.await();
    }
  }

  @Override
  public Store another() {
    return new JavaStore(clients);
  }

  @Override
  public void keepLeases(int count) {
    keep(count, _ -> client.leases().grantAsync(TTL));
  }

  @Override
  public void keepLocks(String prefix, int count) {
    keep(count, number -> client.locks().acquireAsync(prefix + number, OPTIONS));
  }

  private static void keep(int count, IntFunction<CompletableFuture<?>> take) {
    for (int from = 0; from < count; from += BATCH) {
      IntStream batch = IntStream.range(from, Math.min(count, from + BATCH));
      CompletableFuture.allOf(batch.mapToObj(take).toArray(CompletableFuture<?>[]::new)).join();
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
