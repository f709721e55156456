package dev.palisade.guards.examples;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.FenceToken;
import dev.palisade.client.LeaseState;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.guards.shedlock.PalisadeLockProvider;
import dev.palisade.test.ClientLink;
import dev.palisade.test.Palisade;
import dev.palisade.test.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.KeepAliveLockProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** ShedLock's two times count from the start of a job, whatever happens to its node. */
@Palisade(nodes = 1)
@Timeout(180)
@Tag("slow")
class ShedLockTimesIT {
  private static final Duration SLACK = ofSeconds(2);

  private final TestCluster cluster;

  ShedLockTimesIT(TestCluster cluster) {
    this.cluster = cluster;
  }

  private static LockConfiguration job(String name, Duration atMost, Duration atLeast) {
    return new LockConfiguration(Instant.now(), name, atMost, atLeast);
  }

  /** Starts three jobs, and runs until it is killed. */
  static final class Node {
    private Node() {}

    public static void main(String[] args) throws IOException {
      try (PalisadeClient client = PalisadeClient.builder().endpoints(args[0]).build()) {
        PalisadeLockProvider provider = new PalisadeLockProvider(client);
        assertThat(provider.lock(job("least", ofMinutes(10), ofMinutes(1)))).isPresent();
        assertThat(provider.lock(job("between", ofMinutes(10), ZERO))).isPresent();
        assertThat(provider.lock(job("most", ofSeconds(16), ZERO))).isPresent();
        System.out.println("started");
        var unused = System.in.read();
      }
    }
  }

  @Test
  void aJobThatIsInterruptedFreesItsLockBeforeItsClientCloses() {
    try (PalisadeClient own = cluster.newClient(settings -> settings)) {
      SimpleLock lock =
          new PalisadeLockProvider(own).lock(job("stopped", ofSeconds(10), ZERO)).orElseThrow();
      Thread.currentThread().interrupt();
      lock.unlock();
    }

    assertThat(Thread.interrupted()).isTrue();
    assertThat(kept("stopped")).isZero();
  }

  /** How long the store keeps the lock if nobody renews anything. */
  private Duration kept(String job) {
    PalisadeClient client = cluster.client();
    return client.locks().queue("shedlock/" + job).places().stream()
        .flatMap(place -> client.leases().state(place.lease()).stream())
        .map(LeaseState::remaining)
        .max(Comparator.naturalOrder())
        .orElse(ZERO);
  }

  private static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }

  @Test
  void theLocksOfANodeThatIsKilledEndAtTheirMostTimes() throws Exception {
    Process node =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Node.class.getName(),
                cluster.endpoints().get(0))
            .redirectErrorStream(true)
            .start();
    long started;
    try {
      assertThat(node.inputReader().lines().anyMatch("started"::equals)).isTrue();
      started = System.nanoTime();
      await("the jobs have run for a while")
          .atMost(ofMinutes(1))
          .until(() -> since(started).compareTo(ofSeconds(12)) > 0);
    } finally {
      node.destroyForcibly().waitFor();
    }
    assertThat(since(started).plus(kept("most"))).isCloseTo(ofSeconds(16), SLACK);
    assertThat(since(started).plus(kept("least"))).isCloseTo(ofMinutes(10), SLACK);
    assertThat(since(started).plus(kept("between"))).isCloseTo(ofMinutes(10), SLACK);
  }

  @Test
  void aShutdownDuringAJobKeepsItsMostTime(PalisadeClient client) {
    LockConfiguration mail = job("mail", ofMinutes(10), ofMinutes(5));
    try (PalisadeClient node = cluster.newClient(settings -> settings)) {
      assertThat(new PalisadeLockProvider(node).lock(mail)).isPresent();
    }
    assertThat(new PalisadeLockProvider(client).lock(mail)).isEmpty();
    assertThat(kept("mail")).isBetween(ofMinutes(9), ofMinutes(10).plus(SLACK));
  }

  @Test
  void aLongerExtensionOutlivesTheNode() {
    try (PalisadeClient node = cluster.newClient(settings -> settings)) {
      SimpleLock lock =
          new PalisadeLockProvider(node).lock(job("longer", ofMinutes(1), ZERO)).orElseThrow();
      assertThat(lock.extend(ofMinutes(30), ZERO)).isPresent();
    }
    assertThat(kept("longer")).isBetween(ofMinutes(29), ofMinutes(30).plus(SLACK));
  }

  @Test
  void anOutageNeitherEndsALockNorDropsItsRelease() {
    ClientLink link = cluster.newLink();
    PalisadeLockProvider provider =
        new PalisadeLockProvider(
            cluster.newClient(settings -> link.connect(settings).timeout(ofSeconds(5))));
    LockConfiguration report = job("report", ofMinutes(30), ZERO);
    SimpleLock lock = provider.lock(report).orElseThrow();

    link.cut();
    lock.unlock(); // Waits in vain for 10 s.
    assertThat(new PalisadeLockProvider(cluster.client()).lock(report)).isEmpty();

    cluster.heal();
    await("it is released").atMost(ofMinutes(1)).until(() -> kept("report").isZero());
  }

  @Test
  void anExtensionKeepsTheTokenAndItsLeastTimeOutlivesTheNode(PalisadeClient client) {
    try (PalisadeClient node = cluster.newClient(settings -> settings)) {
      PalisadeLockProvider provider = new PalisadeLockProvider(node);
      SimpleLock lock = provider.lock(job("long", ofMinutes(1), ZERO)).orElseThrow();
      FenceToken token = provider.currentToken().orElseThrow();
      SimpleLock extended = lock.extend(ofMinutes(10), ofMinutes(5)).orElseThrow();
      assertThat(provider.currentToken()).contains(token);
      assertThat(client.fences().check(token).live()).as("during the job").isTrue();
      extended.unlock();
      assertThat(client.fences().check(token).live()).as("after the job").isFalse();
    }
    assertThat(kept("long")).isBetween(ofMinutes(4), ofMinutes(5).plus(SLACK));
  }

  /** That provider accepts no time below 30 seconds. */
  @Test
  void theKeepAliveProviderKeepsLockAndTokenBeyondTheMostTime(PalisadeClient client) {
    PalisadeLockProvider provider = new PalisadeLockProvider(client);
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    try {
      SimpleLock alive =
          new KeepAliveLockProvider(provider, timer)
              .lock(job("alive", ofSeconds(30), ofSeconds(20)))
              .orElseThrow();
      FenceToken token = provider.currentToken().orElseThrow();
      SimpleLock plain = provider.lock(job("plain", ofSeconds(32), ZERO)).orElseThrow();
      await("a later job without extensions loses its lock")
          .atMost(ofMinutes(2))
          .pollInterval(ofSeconds(1))
          .until(() -> kept("plain").isZero());
      plain.unlock();
      assertThat(provider.currentToken()).contains(token);
      assertThat(client.fences().check(token).live()).as("during the job").isTrue();
      assertThat(provider.lock(job("alive", ofSeconds(30), ZERO))).isEmpty();
      alive.unlock();
      assertThat(provider.currentToken()).isEmpty();
      assertThat(client.fences().check(token).live()).as("after the job").isFalse();
      assertThat(kept("alive")).isZero();
    } finally {
      timer.shutdownNow();
    }
  }

  @Test
  void aJobThatLostItsLockCannotProlongThatOfTheNextRun(PalisadeClient client) {
    PalisadeLockProvider provider = new PalisadeLockProvider(client);
    LockConfiguration taken = job("taken", ofMinutes(1), ZERO);
    SimpleLock first = provider.lock(taken).orElseThrow();
    client.fences().release(provider.currentToken().orElseThrow());
    SimpleLock second = provider.lock(taken).orElseThrow();
    assertThat(first.extend(ofMinutes(10), ofMinutes(5))).isEmpty();
    first.unlock();
    second.unlock();
    assertThat(kept("taken")).isZero();
  }

  /** Earlier releases of the provider take the lock exclusively. */
  @Test
  void aJobAndAnExclusiveHolderKeepEachOtherOut(PalisadeClient client) {
    PalisadeLockProvider provider = new PalisadeLockProvider(client);
    LockConfiguration mixed = job("mixed", ofMinutes(10), ofMinutes(5));
    try (LockHandle held = client.locks().acquire("shedlock/mixed", AcquireOptions.standard())) {
      assertThat(provider.lock(mixed)).isEmpty();
      assertThat(held.isHeld()).isTrue();
    }
    provider.lock(mixed).orElseThrow().unlock();
    assertThat(client.locks().get("shedlock/mixed").tryLock()).isFalse();
  }
}
