package dev.palisade.peers;

import dev.palisade.cli.bench.Workload;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.AsyncCallback.DataCallback;
import org.apache.zookeeper.AsyncCallback.StatCallback;
import org.apache.zookeeper.AsyncCallback.StringCallback;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/**
 * One znode for each key, through two sessions with each server. The server of a session answers a
 * get from its own state.
 */
final class ZooKeeperWorkload implements Workload {
  private static final int SESSIONS_WITH_EACH = 2;
  private static final int SESSION_MILLIS = 30_000;
  private static final long PATIENCE_SECONDS = 60;
  private static final int ANY_VERSION = -1;

  private final List<ZooKeeper> sessions = new ArrayList<>();
  private final AtomicInteger next = new AtomicInteger();

  private ZooKeeperWorkload() {}

  /** Through one session that is open. */
  static ZooKeeperWorkload over(ZooKeeper session) {
    ZooKeeperWorkload workload = new ZooKeeperWorkload();
    workload.sessions.add(session);
    return workload;
  }

  /** Opens the sessions, and so waits until every server serves. */
  static ZooKeeperWorkload connect(List<String> endpoints)
      throws IOException, InterruptedException, TimeoutException {
    ZooKeeperWorkload workload = new ZooKeeperWorkload();
    CountDownLatch open = new CountDownLatch(SESSIONS_WITH_EACH * endpoints.size());
    for (int i = 0; i < SESSIONS_WITH_EACH; i++) {
      for (String endpoint : endpoints) {
        workload.sessions.add(session(endpoint, open));
      }
    }
    if (!open.await(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
      workload.close();
      throw new TimeoutException(
          "%d of %d sessions with %s did not open within %d s"
              .formatted(
                  open.getCount(),
                  SESSIONS_WITH_EACH * endpoints.size(),
                  endpoints,
                  PATIENCE_SECONDS));
    }
    return workload;
  }

  private static ZooKeeper session(String endpoint, CountDownLatch open) throws IOException {
    CountDownLatch once = new CountDownLatch(1);
    return new ZooKeeper(
        endpoint,
        SESSION_MILLIS,
        event -> {
          if (event.getState() == KeeperState.SyncConnected && once.getCount() > 0) {
            once.countDown();
            open.countDown();
          }
        });
  }

  private ZooKeeper session() {
    return sessions.get(Math.floorMod(next.getAndIncrement(), sessions.size()));
  }

  /** Keys are {@code bench/00000042}; without the slash none needs a parent. */
  static String path(byte[] key) {
    return "/" + new String(key, StandardCharsets.US_ASCII).replace('/', '-');
  }

  @Override
  public CompletionStage<?> create(byte[] key, byte[] value) {
    CompletableFuture<String> done = new CompletableFuture<>();
    StringCallback callback =
        (code, path, context, name) ->
            complete(done, code == Code.NODEEXISTS.intValue() ? 0 : code, path);
    session().create(path(key), value, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT, callback, "");
    return done;
  }

  @Override
  public CompletionStage<?> put(byte[] key, byte[] value) {
    CompletableFuture<String> done = new CompletableFuture<>();
    StatCallback callback = (code, path, context, stat) -> complete(done, code, path);
    session().setData(path(key), value, ANY_VERSION, callback, "");
    return done;
  }

  @Override
  public CompletionStage<?> get(byte[] key) {
    CompletableFuture<String> done = new CompletableFuture<>();
    DataCallback callback = (code, path, context, data, stat) -> complete(done, code, path);
    session().getData(path(key), false, callback, "");
    return done;
  }

  private static void complete(CompletableFuture<String> done, int code, String path) {
    if (code == Code.OK.intValue()) {
      done.complete(path);
    } else {
      done.completeExceptionally(KeeperException.create(Code.get(code), path));
    }
  }

  @Override
  public void close() {
    for (ZooKeeper session : sessions) {
      try {
        session.close(0);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }
}
