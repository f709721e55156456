package dev.palisade.client;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The examples of docs/build/locks.md and docs/build/fences.md, which show what stands between the
 * marks.
 */
final class OwnershipExample {
  private OwnershipExample() {}

  static void run(PalisadeClient client) {
    lock(client);
    helpers(client);
    threadsLock(client);
    lease(client);
    fence(client);
    election(client, new Scheduler());
  }

  private static void lock(PalisadeClient client) {
    // begin
    AcquireOptions options =
        AcquireOptions.ttl(ofSeconds(10)).wait(ofMinutes(1)).holder("worker-1");
    Locks locks = client.locks();
    locks.run(
        "export",
        options,
        held -> {
          held.onLost(reason -> System.out.println("stop working: " + reason));
          client.put("export/today", "42 rows", WriteOptions.fencedBy(held));
        });
    // end
  }

  /** The fake store has no locks of keys; the test of the manual's examples runs this one. */
  static void sharedWithPython(PalisadeClient client) {
    // begin
    try (LockHandle held =
        client.locks().acquire("locks/payroll", AcquireOptions.standard().etcd())) {
      client.put("payroll/today", "42 rows", WriteOptions.fencedBy(held));
    }
    // end
  }

  /** The test of the manual's examples runs this one, on a real store. */
  static void commit(PalisadeClient client) {
    // begin
    client.put("stock/pens", "12");
    AcquireOptions withPens = AcquireOptions.standard().reading("stock/pens");
    try (LockHandle held = client.locks().acquire("stock", withPens)) {
      long pens = Long.parseLong(held.read("stock/pens").text().orElseThrow());
      held.commit(client.txn().thenPut("stock/pens", Long.toString(pens - 1)));
    }
    // end
  }

  /** The test of the manual's examples runs this one, on a real store. */
  @SuppressWarnings("FutureReturnValueIgnored") // The commit reports what matters.
  static void commitInALoop(PalisadeClient client) {
    // begin
    CompletableFuture<?> last = CompletableFuture.completedFuture(null);
    for (String order : List.of("orders/1", "orders/2")) {
      LockHandle held = client.locks().acquire(order, AcquireOptions.standard());
      try {
        last.join();
        last = held.commitAsync(client.txn().thenPut(order + "/state", "shipped"));
      } finally {
        held.closeAsync();
      }
    }
    last.join();
    // end
  }

  private static void helpers(PalisadeClient client) {
    LockHandle held = client.locks().acquire("rows", AcquireOptions.standard());
    FenceToken before = held.token();
    // begin
    FenceToken row = client.fences().grantChild(held.token(), "row-1", "helper");
    client.put("rows/1", "done", WriteOptions.fencedBy(row));
    Optional<String> left =
        client.get("rows/1", ReadOptions.fencedBy(held).asOfToken(before)).text();
    // end
    System.out.println("left: " + left.orElse("nothing"));
    held.close();
  }

  private static void threadsLock(PalisadeClient client) {
    // begin
    FencedLock lock = client.locks().get("export");
    FenceToken token = lock.lockAndGetToken();
    try {
      client.put("export/today", "43 rows", WriteOptions.fencedBy(token));
    } finally {
      lock.unlock();
    }
    // end
  }

  private static void lease(PalisadeClient client) {
    // begin
    try (Lease lease = client.leases().grant(ofSeconds(30))) {
      client.put("nodes/a", "10.0.0.7:8080", WriteOptions.none().attachedTo(lease));
      serveRequests();
    } // "nodes/a" is deleted now, or 30 s after this process has died
    // end
  }

  private static void fence(PalisadeClient client) {
    // begin
    FenceToken token = client.fences().grant("report", "worker-1");
    client.put("report/state", "half", WriteOptions.fencedBy(token));
    // end
  }

  private static void election(PalisadeClient client, Scheduler scheduler) {
    // begin
    ElectionListener listener =
        new ElectionListener() {
          @Override
          public void onElected(FenceToken token) {
            scheduler.start(token);
          }

          @Override
          public void onRevoked(LossReason reason) {
            scheduler.stop();
          }
        };
    try (Leadership leadership = client.elections().join("scheduler", "node-7", listener)) {
      try {
        serveRequests();
        Optional<Leader> leader = client.elections().leader("scheduler");
        System.out.println(leader.map(Leader::name).orElse("nobody") + " leads");
      } finally {
        scheduler.shutDown(); // It starts no more, and has stopped before the next candidate leads.
      }
    }
    // end
  }

  private static void serveRequests() {}

  private static final class Scheduler {
    private boolean isShutDown;

    synchronized void start(FenceToken token) {
      if (!isShutDown) {
        System.out.println("schedules with a token of " + token.fence());
      }
    }

    synchronized void shutDown() {
      isShutDown = true;
      stop();
    }

    void stop() {
      System.out.println("stops");
    }
  }
}
