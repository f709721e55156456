package dev.palisade.raft.jobs;

import static dev.palisade.raft.jobs.Job.OnFailure.HALT;
import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Repository;
import dev.palisade.cli.Run;
import dev.palisade.cli.local.FreePorts;
import dev.palisade.internal.tls.issue.CertificateFolder;
import dev.palisade.kv.server.NodeSupervisor;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.system.repository.SourceTree;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Finds every job that the sources declare, and lets it fail in a node that has all features. */
class EveryJobTest {
  private static final class Injected extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /** It ends before a node exists, so the test starts it. */
  private static final String BEFORE_THE_NODE = "founding";

  private final Path folder;
  private final List<Job> declared = declaredJobs();
  private final List<Integer> ports = FreePorts.choose(4, ThreadLocalRandom.current());
  private final List<String> halts = new CopyOnWriteArrayList<>();
  private final Set<String> ranAgain = ConcurrentHashMap.newKeySet();
  private Path clientCertificate = Path.of("");

  EveryJobTest(@TempDir Path folder) throws IOException, ReflectiveOperationException {
    this.folder = folder;
  }

  @Test
  @Tag("long")
  void anExceptionInEachJobHasTheDeclaredResult() throws IOException {
    NodeSupervisor node =
        new NodeSupervisor(
            withAllFeatures(),
            (job, cause) -> halts.add(cause instanceof Injected ? job : job + ": " + cause));
    Jobs jobs = node.jobs();
    try {
      node.start();
      declared.stream().filter(job -> job.name().equals(BEFORE_THE_NODE)).forEach(jobs::start);
      assertThat(jobs.workers.keySet())
          .as("the jobs that run; if a new one needs a setting, add that to this test")
          .containsExactlyInAnyOrderElementsOf(declared.stream().map(Job::name).toList());
      // The first snapshot of the backup starts the last of them.
      await(
          () ->
              assertThat(jobs.workers.values())
                  .filteredOn(EveryJobTest::takesTurnsOften)
                  .filteredOn(worker -> worker.account.busyNanos() == 0)
                  .extracting(worker -> worker.job.name())
                  .isEmpty());
      assertThat(jobs.figures()).allMatch(job -> job.failures() == 0);

      List<String> reported = injectIntoAll(jobs, REPORT);
      await(() -> assertThat(ranAgain).containsExactlyInAnyOrderElementsOf(reported));
      await(() -> assertIsReadyAndNames(reported));
      await(() -> assertThat(palisade("put", "a", "1").exitCode()).isZero());
      assertThat(halts).isEmpty();

      List<String> halting = injectIntoAll(jobs, HALT);
      await(
          () -> {
            wake(halting);
            assertThat(halts).containsExactlyInAnyOrderElementsOf(halting);
          });
      assertThat(ranAgain).doesNotContainAnyElementsOf(halting);
    } finally {
      node.stop();
    }
    assertThat(jobs.workers.values())
        .allSatisfy(
            worker ->
                assertThat(worker.endsWithin(30_000)).as("%s ends", worker.job.name()).isTrue());
  }

  @Test
  void theManualHasARowForEachJob() throws IOException {
    assertThat(Files.readAllLines(Repository.root().resolve("docs/internals/architecture.md")))
        .filteredOn(line -> line.matches("\\|.*\\| (halt|report) \\|.*"))
        .map(line -> line.replaceFirst("(\\| (halt|report) \\|).*", "$1"))
        .containsExactlyInAnyOrderElementsOf(declared.stream().map(EveryJobTest::row).toList());
  }

  private static String row(Job job) {
    String runs =
        switch (job.kind()) {
          case PERIODIC -> String.format(Locale.ROOT, "every %,d ms", job.periodMillis());
          case QUEUE ->
              job.mostWaiting() == Job.LIMITED_BY_CALLERS
                  ? "queue"
                  : String.format(Locale.ROOT, "queue of %,d", job.mostWaiting());
          case ACTOR, TIMER, PARALLEL, NETWORK -> job.kind().name();
        };
    String thread = job.thread().equals(job.name()) ? "" : " on `" + job.thread() + "`";
    return "| `%s`%s | %s | %s |"
        .formatted(job.name(), thread, runs, job.onFailure())
        .toLowerCase(Locale.ROOT);
  }

  /** Returns the names of these jobs. */
  private List<String> injectIntoAll(Jobs jobs, Job.OnFailure result) {
    List<Worker> workers =
        jobs.workers.values().stream().filter(worker -> worker.job.onFailure() == result).toList();
    for (Worker worker : workers) {
      if (takesTurnsOften(worker)) {
        failNextTurn(worker);
      } else {
        failATask(worker);
      }
    }
    return workers.stream().map(worker -> worker.job.name()).toList();
  }

  /** The test does not wait for two turns of a rarer job, but gives it a task. */
  private static boolean takesTurnsOften(Worker worker) {
    Job job = worker.job;
    return job.kind() == Job.Kind.ACTOR
        || (job.kind() == Job.Kind.PERIODIC && job.periodMillis() <= 1_000);
  }

  private void failNextTurn(Worker worker) {
    Turn real = worker.turn;
    Turn again =
        () -> {
          boolean hasMore = real.run();
          ranAgain.add(worker.job.name());
          return hasMore;
        };
    worker.turn =
        () -> {
          worker.turn = again;
          throw new Injected();
        };
  }

  private void failATask(Worker worker) {
    Runnable failing =
        () -> {
          worker.execute(() -> ranAgain.add(worker.job.name()));
          throw new Injected();
        };
    await(() -> assertThat(worker.offer(failing)).isTrue());
  }

  /** An idle actor would not take its next turn. */
  private static void wake(List<String> threads) {
    Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> threads.contains(thread.getName()))
        .forEach(LockSupport::unpark);
  }

  private void assertIsReadyAndNames(List<String> jobs) {
    Run health = palisade("health");
    assertThat(health.exitCode()).as(health.err()).isZero();
    assertThat(health.out())
        .contains("A background job fails", Injected.class.getName())
        .contains(jobs.stream().map(job -> "The job " + job + " of ").toList());
  }

  private Run palisade(String... words) {
    Stream<String> node =
        Stream.of("--endpoints", address(1), "--tls", clientCertificate.toString());
    return Run.in(folder).palisade(Stream.concat(node, Stream.of(words)).toArray(String[]::new));
  }

  private ServerConfig withAllFeatures() throws IOException {
    CertificateFolder certificates =
        new CertificateFolder(folder.resolve("certs"), Duration.ofDays(90));
    certificates.create(7);
    clientCertificate = certificates.issueClient("ops");
    Map<String, String> flags = new TreeMap<>(Map.of("node-id", "1", "cluster-id", "7"));
    flags.put("data", folder.resolve("data").toString());
    flags.put("members", "1=" + address(0) + "," + address(1));
    flags.put("segment-bytes", "1048576");
    flags.put("tls", certificates.issueNode(1, List.of("127.0.0.1")).toString());
    flags.put("admin-listen", address(2));
    flags.put("trace-to", "http://" + address(3));
    flags.put("backup-to", Files.createDirectory(folder.resolve("archive")).toString());
    flags.put("fence-command", "/bin/true");
    return ServerConfig.load(flags, Map.of(), Optional.empty());
  }

  private String address(int port) {
    return "127.0.0.1:" + ports.get(port);
  }

  private static void await(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .pollDelay(Duration.ZERO)
        .untilAsserted(assertion);
  }

  private static List<Job> declaredJobs() throws IOException, ReflectiveOperationException {
    List<Job> found = new ArrayList<>();
    for (Map.Entry<String, String> source : SourceTree.read().java().entrySet()) {
      if (source.getKey().contains("/src/main/")
          && source.getValue().contains("static final Job ")) {
        String name = source.getKey().replaceAll(".*/java/|\\.java$", "").replace('/', '.');
        for (Field field : Class.forName(name).getDeclaredFields()) {
          if (field.getType() == Job.class) {
            field.setAccessible(true);
            found.add((Job) field.get(null));
          }
        }
      }
    }
    return found;
  }
}
