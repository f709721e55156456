package dev.palisade.compatibility.upgrade;

import static dev.palisade.compatibility.upgrade.MixedCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.palisade.client.AccessDeniedException;
import dev.palisade.client.AcquireOptions;
import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedException;
import dev.palisade.client.KeyRange;
import dev.palisade.client.KeyValue;
import dev.palisade.client.Lease;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.Role;
import dev.palisade.client.Roles;
import dev.palisade.client.UnguardedException;
import dev.palisade.client.WriteOptions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A user of the cluster that must not notice an upgrade. It has a role, holds a lease and a lock
 * for which another one waits, and writes below a prefix that the lock protects.
 */
final class Application implements Workload, AutoCloseable {
  private static final String LOCK = "app/owner";
  private static final String TURNS = "app/turns";
  private static final String LEASED_KEY = "alive";
  private static final AcquireOptions FOR_LONG = AcquireOptions.ttl(PATIENCE);

  private final MixedCluster cluster;
  private final String rootToken;
  private final PalisadeClient root;
  private final PalisadeClient worker;
  private final FenceToken stale;
  private final LockHandle held;
  private final CompletableFuture<LockHandle> successor;
  private final Lease lease;
  private final Load load;
  private long lastTurn;

  /** Starts on an empty cluster, and enforces roles. */
  Application(MixedCluster cluster) {
    this.cluster = cluster;
    try (PalisadeClient anyone = cluster.client().build()) {
      Roles roles = anyone.roles();
      roles.put(workerRole());
      roles.putPrincipal("root", List.of("root"));
      roles.putPrincipal("worker", List.of("worker"));
      rootToken = roles.addToken("root");
      root = cluster.client().token(rootToken).build();
      worker = cluster.client().token(roles.addToken("worker")).build();
    }
    root.roles().enforce(true);
    long enforced =
        cluster.endpoints().stream()
            .mapToLong(node -> root.status(node).appliedIndex())
            .max()
            .orElseThrow();
    cluster.endpoints().forEach(node -> root.nodes().stateHash(node, enforced)); // Waits for it.

    try (LockHandle first = worker.locks().acquire(LOCK, FOR_LONG)) {
      stale = first.token();
    }
    held = worker.locks().acquire(LOCK, FOR_LONG);
    successor = worker.locks().acquireAsync(LOCK, FOR_LONG);
    await("the successor waits").atMost(PATIENCE).until(() -> waiting() == 1);
    root.fences().protect(Load.PREFIX, LOCK);
    lease = worker.leases().grant(PATIENCE);
    worker.put(LEASED_KEY, "yes", WriteOptions.none().attachedTo(lease));
    load = new Load(worker, held.token());
  }

  /** A client that may do everything. */
  PalisadeClient root() {
    return root;
  }

  String rootToken() {
    return rootToken;
  }

  @Override
  public void check() {
    load.awaitProgress();

    assertThat(held.isHeld()).as("the lock is held").isTrue();
    assertThat(worker.fences().check(held.token()).live()).as("its token is live").isTrue();
    assertThat(successor).isNotDone();
    assertThat(waiting()).as("places in the queue").isEqualTo(1);
    assertFenced(stale);
    assertThatThrownBy(() -> worker.put(Load.PREFIX + "unguarded", "no"))
        .isInstanceOf(UnguardedException.class);
    try (LockHandle turn = worker.locks().acquire(TURNS, FOR_LONG)) {
      assertThat(turn.token().token()).isGreaterThan(lastTurn);
      lastTurn = turn.token().token();
    }

    assertThat(lease.isHeld()).as("the lease is held").isTrue();
    assertThat(worker.leases().renew(lease.id())).as("the lease is renewed").isTrue();
    assertThat(worker.get(LEASED_KEY).kv().map(KeyValue::lease)).contains(lease.id());

    assertThatThrownBy(() -> worker.put("other", "no")).isInstanceOf(AccessDeniedException.class);
    try (PalisadeClient stranger = cluster.client().build()) {
      for (String node : cluster.endpoints()) {
        assertThatThrownBy(() -> stranger.status(node)).isInstanceOf(AccessDeniedException.class);
      }
    }
  }

  /** Checks all writes, and that the lock and the lease still end as they should. */
  @Override
  public void finish() throws Exception {
    load.stopAndCheck();

    held.close();
    try (LockHandle next = successor.get(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
      assertThat(next.token().token()).isGreaterThan(held.token().token());
      assertFenced(held.token());
      worker.put(Load.PREFIX + "next", "yes", WriteOptions.fencedBy(next));
    }
    lease.close();
    assertThat(worker.get(LEASED_KEY).kv()).isEmpty();
  }

  private void assertFenced(FenceToken token) {
    assertThatThrownBy(() -> worker.put(Load.PREFIX + "late", "no", WriteOptions.fencedBy(token)))
        .isInstanceOf(FencedException.class);
  }

  private long waiting() {
    return worker.locks().queue(LOCK).waiting();
  }

  private static Role workerRole() {
    List<String> verbs = List.of("read", "write", "watch", "lease", "fence.grant", "fence.release");
    Optional<KeyRange> locks = Optional.of(KeyRange.prefix("app/"));
    return new Role(
        "worker",
        List.of(
            new Role.Rule(verbs, Optional.of(KeyRange.prefix(Load.PREFIX)), locks),
            new Role.Rule(verbs, Optional.of(KeyRange.key(LEASED_KEY)), locks)));
  }

  @Override
  public void close() {
    load.close();
    worker.close();
    root.close();
  }
}
