package dev.palisade.peers;

import dev.palisade.cli.sweep.Store;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessLock;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;

/** Curator's recipes, for {@code palisade bench sweep}. */
public final class CuratorStore implements Store {
  private final String endpoints;
  private final CuratorFramework curator;

  /** Opens a session with one of these servers, which commas separate. */
  public CuratorStore(String endpoints) throws InterruptedException, TimeoutException {
    this.endpoints = endpoints;
    curator = CuratorWorkload.open(endpoints);
  }

  /** All keys have one parent, which is new. */
  @Override
  public long fill(Map<String, String> pairs) throws Exception {
    String any = pairs.keySet().iterator().next();
    curator.create().forPath("/" + any.substring(0, any.indexOf('/')));
    List<CuratorOp> all = new ArrayList<>();
    for (Map.Entry<String, String> pair : pairs.entrySet()) {
      byte[] value = pair.getValue().getBytes(StandardCharsets.UTF_8);
      all.add(curator.transactionOp().create().forPath("/" + pair.getKey(), value));
    }
    for (int from = 0; from < all.size(); from += BATCH) {
      curator.transaction().forOperations(all.subList(from, Math.min(all.size(), from + BATCH)));
    }
    return 0;
  }

  @Override
  public long view(String prefix) throws InterruptedException {
    CountDownLatch loaded = new CountDownLatch(1);
    String parent = "/" + prefix.substring(0, prefix.length() - 1);
    try (CuratorCache cache = CuratorCache.build(curator, parent)) {
      cache
          .listenable()
          .addListener(CuratorCacheListener.builder().forInitialized(loaded::countDown).build());
      cache.start();
      loaded.await();
      return cache.size() - 1L; // Without the parent.
    }
  }

  @Override
  public void lock(Lock kind, String name) throws Exception {
    String path = "/" + name;
    switch (kind) {
      case EXCLUSIVE, REENTRANT -> take(new InterProcessMutex(curator, path));
      case SHARED -> take(new InterProcessReadWriteLock(curator, path).readLock());
      case PERMITS -> new InterProcessSemaphoreV2(curator, path, PERMITS).acquire().close();
      case ETCD -> throw new Missing();
    }
  }

  private static void take(InterProcessLock lock) throws Exception {
    lock.acquire();
    lock.release();
  }

  @Override
  public void lead(String election) throws Exception {
    try (LeaderLatch latch = new LeaderLatch(curator, "/" + election)) {
      latch.start();
      latch.await();
    }
  }

  @Override
  public Store another() throws InterruptedException, TimeoutException {
    return new CuratorStore(endpoints);
  }

  @Override
  public void close() {
    curator.close();
  }
}
