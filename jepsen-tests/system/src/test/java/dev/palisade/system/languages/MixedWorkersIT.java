package dev.palisade.system.languages;

import static dev.palisade.system.languages.Worker.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.client.Changes;
import dev.palisade.client.KeyRange;
import dev.palisade.client.KeyValue;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.WatchIterator;
import dev.palisade.client.WatchOptions;
import dev.palisade.system.ProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Workers in several languages compete for one lock, while holders are paused and the leader is
 * killed. Each write has its turn's token as its value, so the store's history shows who wrote it.
 */
@Timeout(1500)
class MixedWorkersIT {
  private static final String LOCK = "locks/payroll";
  private static final String PROTECTED = "payroll/state";

  /** Only the worker's own proof guards this one. */
  private static final String OPEN = "open/state";

  private static final int TTL_SECONDS = 4;

  @TempDir private Path folder = Path.of("");
  private final ProcessCluster store;
  private final PalisadeClient client;
  private final List<Worker> workers = new ArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicInteger turns = new AtomicInteger();

  MixedWorkersIT() throws Exception {
    store = ProcessCluster.create(3).start();
    client = store.client();
  }

  @AfterEach
  void stop() {
    threads.shutdownNow();
    workers.forEach(Worker::close);
    client.close();
    store.close();
  }

  @Test
  @Tag("long")
  void javaAndPython() throws Exception {
    compete(Language.PYTHON);
  }

  /** Go's client takes minutes to compile. */
  @Test
  @Tag("slow")
  void allFourLanguages() throws Exception {
    compete(Language.values());
  }

  private void compete(Language... others) throws Exception {
    workers.add(new Worker(JavaWorker.projectIn(folder), store.endpoints(), Map.of()));
    for (Language each : others) {
      Project project = Project.build(each, each.lock(), store.etcdEndpoints().getFirst(), folder);
      workers.add(new Worker(project, store.etcdEndpoints(), Map.of()));
    }
    long start = client.fences().protectByLockRevision("payroll/", LOCK);
    List<Future<?>> running = new ArrayList<>();
    for (Worker worker : workers) {
      running.add(threads.submit(work(worker)));
    }

    await().atMost(PATIENCE).until(() -> turns.get() > workers.size());
    store.cluster().kill(store.awaitLeader());
    store.start();
    for (Future<?> each : running) {
      each.get();
    }

    assertOnlyHoldersWrote(start, client.put("end", "").revision());
  }

  /** Ordinary turns, and between them two in which it is paused until its lease has ended. */
  private Callable<Boolean> work(Worker worker) {
    return () -> {
      for (int turn = 0; turn < 6; turn++) {
        long token = lock(worker);
        write(worker, token);
        if (turn % 3 == 1) {
          worker.signal("STOP");
          await().atMost(PATIENCE).until(() -> hasEnded(token));
          worker.signal("CONT");
          assertThat(write(worker, token)).as("writes after the pause").doesNotContain("ok");
        }
        worker.does("a release");
        turns.incrementAndGet();
      }
      return true;
    };
  }

  /** A waiter of the files gives up its place when no node answers for its time to live. */
  private long lock(Worker worker) throws IOException {
    String answer;
    do {
      answer = worker.ask("a lock %s %d 100".formatted(LOCK, TTL_SECONDS));
      assertThat(answer).matches("(token|lost) .*");
    } while (answer.startsWith("lost"));
    long token = Long.parseLong(answer.substring("token ".length()));
    assertThat(queue()).as("who is left when %d holds it", token).allMatch(each -> each >= token);
    return token;
  }

  private static List<String> write(Worker worker, long token) throws IOException {
    return List.of(
        worker.ask("a put " + PROTECTED + " " + token), worker.ask("a put " + OPEN + " " + token));
  }

  private boolean hasEnded(long token) {
    return !queue().contains(token);
  }

  private List<Long> queue() {
    return client.range(KeyRange.prefix(LOCK + "/")).kvs().stream()
        .map(KeyValue::createRevision)
        .toList();
  }

  /** Replays the history: each write must come from the oldest key of the lock at its revision. */
  private void assertOnlyHoldersWrote(long after, long last) {
    Map<String, Long> queue = new HashMap<>();
    TreeSet<Long> writers = new TreeSet<>();
    try (WatchIterator history =
        client.watch(KeyRange.all(), WatchOptions.after(after)).iterator()) {
      for (Changes next = history.next(); next.revision() < last; next = history.next()) {
        for (Changes.Change change : next.changes()) {
          String key = change.key().asText();
          if (key.startsWith(LOCK + "/")) {
            queue.compute(key, (_, _) -> change.now().map(KeyValue::createRevision).orElse(null));
          } else if (key.equals(PROTECTED) || key.equals(OPEN)) {
            long writer = Long.parseLong(change.now().orElseThrow().value().asText());
            assertThat(queue.values().stream().min(Long::compare))
                .as("the holder at revision %d", next.revision())
                .contains(writer);
            writers.add(writer);
          }
        }
      }
    }
    assertThat(writers).as("turns that wrote").hasSizeGreaterThan(3 * workers.size());
  }
}
