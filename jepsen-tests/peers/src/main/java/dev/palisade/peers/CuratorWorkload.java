package dev.palisade.peers;

import dev.palisade.cli.driver.LockWork;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.ZooKeeper;

/**
 * Curator's mutex. ZooKeeper has no tokens, so a write checks in its own transaction that the node
 * of its lock still exists.
 *
 * @param plain puts and gets over the same session
 */
record CuratorWorkload(CuratorFramework curator, ZooKeeperWorkload plain) implements LockWork {
  private static final boolean RELEASES_IN_WRITE = Boolean.getBoolean("releasesInWrite");
  private static final int PATIENCE_SECONDS = 60;
  private static final int RETRY_MILLIS = 500;

  static CuratorWorkload connect(String endpoints) throws InterruptedException, TimeoutException {
    CuratorFramework curator = open(endpoints);
    return new CuratorWorkload(curator, ZooKeeperWorkload.over(sessionOf(curator)));
  }

  static CuratorFramework open(String endpoints) throws InterruptedException, TimeoutException {
    CuratorFramework curator =
        CuratorFrameworkFactory.builder()
            .connectString(endpoints)
            .retryPolicy(new RetryOneTime(RETRY_MILLIS))
            .ensembleTracker(false)
            .dontUseContainerParents() // Then no idle lock is deleted, which costs writes.
            .build();
    curator.start();
    if (!curator.blockUntilConnected(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
      curator.close();
      throw new TimeoutException(
          "no session with %s opened within %d s".formatted(endpoints, PATIENCE_SECONDS));
    }
    return curator;
  }

  private static ZooKeeper sessionOf(CuratorFramework curator) {
    try {
      return curator.getZookeeperClient().getZooKeeper();
    } catch (Exception e) {
      throw new IllegalStateException("Curator has lost its session", e);
    }
  }

  private static final class Mutex extends InterProcessMutex {
    Mutex(CuratorFramework curator, String name) {
      super(curator, "/" + name);
    }

    String ownNode() {
      return getLockPath();
    }
  }

  @Override
  public void job(String lock, byte[] key, byte[] value) throws Exception {
    Mutex mutex = new Mutex(curator, lock);
    mutex.acquire();
    boolean isReleased = false;
    try {
      curator
          .transaction()
          .forOperations(
              RELEASES_IN_WRITE
                  ? curator.transactionOp().delete().forPath(mutex.ownNode())
                  : curator.transactionOp().check().forPath(mutex.ownNode()),
              curator.transactionOp().setData().forPath(ZooKeeperWorkload.path(key), value));
      isReleased = RELEASES_IN_WRITE;
    } finally {
      if (!isReleased) {
        mutex.release();
      }
    }
  }

  @Override
  public CompletionStage<?> create(byte[] key, byte[] value) {
    return plain.create(key, value);
  }

  @Override
  public CompletionStage<?> put(byte[] key, byte[] value) {
    return plain.put(key, value);
  }

  @Override
  public CompletionStage<?> get(byte[] key) {
    return plain.get(key);
  }

  @Override
  public void close() {
    curator.close();
  }
}
