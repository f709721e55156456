package dev.palisade.guards.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedException;
import dev.palisade.client.Lease;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.WriteOptions;
import dev.palisade.guards.jdbc.PostgresServer;
import dev.palisade.guards.objects.FakeBucket;
import dev.palisade.guards.shedlock.PalisadeLockProvider;
import dev.palisade.guards.spring.PalisadeLock;
import dev.palisade.guards.spring.PalisadeLockRegistry;
import dev.palisade.test.Palisade;
import dev.palisade.test.TestCluster;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each example with a node and with the system that it writes to, and tests the adapters for
 * ShedLock and Spring Integration. All of this shares one node, since each start costs seconds.
 */
@Palisade(nodes = 1)
@Timeout(180)
@Tag("long")
class GuardsIT {
  /** What an example prints; other lines are the logs of libraries. */
  private static final Pattern PRINTED =
      Pattern.compile("(written|refused|sent|processed|skipped): .*");

  private interface Example {
    void main(String... args) throws Throwable;
  }

  private final TestCluster cluster;

  @TempDir private Path folder = Path.of("");

  GuardsIT(TestCluster cluster) {
    this.cluster = cluster;
  }

  /** Runs an example, and returns what it printed, with N for each token. */
  private List<String> run(Example example, String... args) throws Throwable {
    List<String> all = new ArrayList<>(List.of(String.join(",", cluster.endpoints())));
    all.addAll(List.of(args));
    PrintStream console = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      example.main(all.toArray(String[]::new));
    } finally {
      System.setOut(console);
    }
    return printed
        .toString(StandardCharsets.UTF_8)
        .lines()
        .filter(line -> PRINTED.matcher(line).matches())
        .map(line -> line.replaceAll("token \\d+", "token N"))
        .toList();
  }

  private void requireThatADatabaseRefusesTheLateWrite(String url) throws Throwable {
    assertThat(run(SqlExample::main, url))
        .containsExactly(
            "written: from worker-1",
            "written: from worker-2",
            "refused: token N of fence 'sql-report' is stale: the database has seen token N");
    assertThat(reports(url)).containsExactlyInAnyOrder("from worker-1", "from worker-2");
  }

  private static List<String> reports(String url) throws SQLException {
    List<String> reports = new ArrayList<>();
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT text FROM report")) {
      while (rows.next()) {
        reports.add(rows.getString(1));
      }
    }
    return reports;
  }

  @Test
  void h2RefusesTheLateWriteOfTheSqlExample() throws Throwable {
    requireThatADatabaseRefusesTheLateWrite("jdbc:h2:mem:example;DB_CLOSE_DELAY=-1");
  }

  @Test
  void postgresqlRefusesTheLateWriteOfTheSqlExample() throws Throwable {
    try (PostgresServer server = PostgresServer.start(folder)) {
      requireThatADatabaseRefusesTheLateWrite(server.url());
    }
  }

  @Test
  void aBucketRefusesTheLateWriteOfItsExample() throws Throwable {
    try (FakeBucket bucket = new FakeBucket()) {
      assertThat(run(BucketExample::main, bucket.address().toString()))
          .containsExactly(
              "written: from worker-1",
              "written: from worker-2",
              "refused: token N of fence 'bucket-report' is stale:"
                  + " object 'reports/today.txt' was written with token N");
      assertThat(bucket.text("reports/today.txt")).startsWith("from worker-2\n");
    }
  }

  @Test
  void anHttpServiceRefusesTheLateWriteOfItsExample() throws Throwable {
    assertThat(run(HttpExample::main, folder.toString()))
        .containsExactly(
            "written: from worker-1",
            "written: from worker-2",
            "refused: token N of fence 'http-report' is stale: token N was seen");
    assertThat(folder.resolve("report.txt")).hasContent("from worker-2");
  }

  @Test
  void aGrpcServiceRefusesTheLateWriteOfItsExample() throws Throwable {
    assertThat(run(GrpcExample::main, folder.toString()))
        .containsExactly(
            "written: from worker-1",
            "written: from worker-2",
            "refused: token N of fence 'grpc-report' is stale: token N was seen");
    assertThat(folder.resolve("report.txt")).hasContent("from worker-2");
  }

  @Test
  void aConsumerOfKafkaSkipsTheLateRecordOfItsExample() throws Throwable {
    try (KafkaBroker broker = new KafkaBroker(folder)) {
      assertThat(run(KafkaExample::main, broker.address()))
          .containsExactly(
              "sent: from worker-1",
              "sent: from worker-2",
              "sent: late, from worker-1",
              "processed: from worker-1",
              "processed: from worker-2",
              "skipped: late, from worker-1");
    }
  }

  private void requireThatTheStoreRefusesTheLateWrite(Example example, String worker)
      throws Throwable {
    assertThat(run(example))
        .satisfiesExactly(
            first -> assertThat(first).isEqualTo("written: from " + worker + "-1"),
            second -> assertThat(second).isEqualTo("written: from " + worker + "-2"),
            late -> assertThat(late).startsWith("refused: ").contains("stale"));
  }

  @Test
  void theStoreRefusesTheLateWriteOfAJobThatTookLongerThanItsLock(PalisadeClient client)
      throws Throwable {
    requireThatTheStoreRefusesTheLateWrite(ShedLockExample::main, "node");
    assertThat(client.get("report/today").text()).contains("from node-2");
  }

  @Test
  void theStoreRefusesTheLateWriteOfAFormerHolderOfASpringLock(PalisadeClient client)
      throws Throwable {
    requireThatTheStoreRefusesTheLateWrite(SpringIntegrationExample::main, "node");
    assertThat(client.get("report/today").text()).contains("from node-2");
  }

  @Test
  void theStoreRefusesTheLateWriteOfAnInstanceOfSpringBootThatNoLongerLeads(PalisadeClient client)
      throws Throwable {
    requireThatTheStoreRefusesTheLateWrite(SpringBootExample::main, "instance");
    assertThat(client.get("report/today").text()).contains("42 rows");
  }

  @Test
  void theShortExamplesOfTheClientsGuideRun(PalisadeClient client) {
    client.put("user/1", "ann");
    try (Lease lease = client.leases().grant(Duration.ofSeconds(30))) {
      ClientSnippets.run(client, lease);
      assertThat(client.get("nodes/a").text()).contains("up");
    }
    assertThat(client.get("nodes/a").text()).as("after the lease").isEmpty();
  }

  private static LockConfiguration job(String name, Duration atMost, Duration atLeast) {
    return new LockConfiguration(Instant.now(), name, atMost, atLeast);
  }

  @Test
  void aScheduledJobRunsOnOneNodeAndItsTokenIsDeadAfterwards(PalisadeClient client) {
    PalisadeLockProvider provider = new PalisadeLockProvider(client);
    DefaultLockingTaskExecutor executor = new DefaultLockingTaskExecutor(provider);
    LockConfiguration report = job("report", Duration.ofMinutes(1), Duration.ZERO);
    List<FenceToken> tokens = new ArrayList<>();
    Runnable job =
        () -> {
          tokens.add(provider.currentToken().orElseThrow());
          assertThat(new PalisadeLockProvider(client).lock(report)).as("another node").isEmpty();
          client.put("report/1", "done", WriteOptions.fencedBy(tokens.get(0)));
        };
    executor.executeWithLock(job, report);
    assertThat(tokens).hasSize(1);
    assertThat(provider.currentToken()).isEmpty();
    assertThatThrownBy(() -> client.put("report/1", "late", WriteOptions.fencedBy(tokens.get(0))))
        .isInstanceOf(FencedException.class);
  }

  @Test
  void aShortJobKeepsItsLockForItsLeastTimeAlthoughItsNodeIsShutDown(PalisadeClient client) {
    LockConfiguration brief = job("brief", Duration.ofMinutes(1), Duration.ofSeconds(2));
    long started = System.nanoTime();
    try (PalisadeClient node = cluster.newClient(settings -> settings)) {
      new PalisadeLockProvider(node).lock(brief).orElseThrow().unlock();
    }
    await("the lock is free again")
        .atMost(Duration.ofSeconds(60))
        .until(() -> new PalisadeLockProvider(client).lock(brief).isPresent());
    assertThat(Duration.ofNanos(System.nanoTime() - started)).isGreaterThan(Duration.ofSeconds(2));
  }

  @Test
  void aJobThatNeverEndsLosesItsLockAfterItsLongestTimeUnlessItIsExtended(PalisadeClient client) {
    PalisadeLockProvider provider = new PalisadeLockProvider(client);
    LockConfiguration stuck = job("stuck", Duration.ofSeconds(5), Duration.ZERO);
    long started = System.nanoTime();
    SimpleLock first = provider.lock(stuck).orElseThrow();
    SimpleLock extended = first.extend(Duration.ofSeconds(7), Duration.ZERO).orElseThrow();
    assertThatThrownBy(first::unlock).isInstanceOf(IllegalStateException.class);
    await("the lock is free again")
        .atMost(Duration.ofSeconds(60))
        .until(() -> provider.lock(stuck).isPresent());
    assertThat(Duration.ofNanos(System.nanoTime() - started)).isGreaterThan(Duration.ofSeconds(7));
    assertThat(extended.extend(Duration.ofSeconds(3), Duration.ZERO)).isEmpty();
  }

  @Test
  void aJobHasItsTokenAgainAfterAnotherJobThatItCalled(PalisadeClient client) {
    PalisadeLockProvider provider = new PalisadeLockProvider(client);
    SimpleLock outer = provider.lock(job("outer", Duration.ofMinutes(1), Duration.ZERO)).get();
    FenceToken token = provider.currentToken().orElseThrow();
    SimpleLock inner = provider.lock(job("inner", Duration.ofMinutes(1), Duration.ZERO)).get();
    assertThat(provider.currentToken().orElseThrow()).isNotEqualTo(token);
    inner.unlock();
    assertThat(provider.currentToken()).contains(token);
    outer.unlock();
  }

  @Test
  void anExtensionKeepsItsLeastTime(PalisadeClient client) {
    PalisadeLockProvider provider = new PalisadeLockProvider(client);
    Duration minute = Duration.ofMinutes(1);
    LockConfiguration hourly = job("hourly", minute, minute);
    SimpleLock first = provider.lock(hourly).orElseThrow();
    SimpleLock longer = first.extend(Duration.ofHours(1), Duration.ofHours(1)).orElseThrow();
    longer.extend(minute, minute).orElseThrow().unlock();
    assertThat(provider.lock(hourly)).as("within its least time").isEmpty();
  }

  @Test
  void aLongKeyOfSpringIntegrationHasALockOfItsOwn(PalisadeClient client) {
    String path = "/folder".repeat(60);
    PalisadeLock lock = new PalisadeLockRegistry(client).obtain(path + "/a");
    PalisadeLockRegistry otherNode = new PalisadeLockRegistry(cluster.newClient(same -> same));
    assertThat(lock.tryLock()).isTrue();
    assertThat(otherNode.obtain(path + "/a").tryLock()).isFalse();
    assertThat(otherNode.obtain(path + "/b").tryLock()).isTrue();
    otherNode.obtain(path + "/b").unlock();
    lock.unlock();
  }

  @Test
  void aLockOfSpringIntegrationExcludesOtherNodesAndCarriesAToken(PalisadeClient client)
      throws Exception {
    PalisadeLockRegistry registry = new PalisadeLockRegistry(client);
    PalisadeLock lock = registry.obtain("group-7");
    lock.lock();
    registry.renewLock("group-7");
    FenceToken token = lock.getToken();
    client.put("group/7", "done", WriteOptions.fencedBy(token));
    PalisadeLockRegistry otherNode = new PalisadeLockRegistry(cluster.newClient(same -> same));
    assertThat(otherNode.obtain("group-7").tryLock()).isFalse();
    CompletableFuture<String> next =
        CompletableFuture.supplyAsync(
            () -> {
              otherNode.obtain("group-7").lock();
              otherNode.obtain("group-7").unlock();
              return "had it";
            });
    registry.obtain("group-7").unlock();
    assertThat(next.get(30, TimeUnit.SECONDS)).isEqualTo("had it");
    assertThatThrownBy(() -> client.put("group/7", "late", WriteOptions.fencedBy(token)))
        .isInstanceOf(FencedException.class);
    assertThatThrownBy(() -> registry.renewLock("group-7"))
        .isInstanceOf(IllegalStateException.class);
  }
}
