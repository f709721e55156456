package dev.palisade.raft.jobs;

import static dev.palisade.raft.jobs.Job.OnFailure.HALT;
import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.raft.jobs.Job.Stop;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class JobsTest {
  private final List<String> seen = new CopyOnWriteArrayList<>();
  @AutoClose private final Jobs jobs = new Jobs((job, _) -> seen.add("halted by " + job));

  private static void fail() {
    throw new StackOverflowError("a key of a client");
  }

  @Test
  void aJobThatAlwaysFailsIsRetriedAfterAPause() throws Exception {
    Semaphore turns = new Semaphore(0);
    long began = System.nanoTime();
    jobs.repeat(
        Job.periodic("broken", 1, REPORT),
        () -> {
          turns.release();
          fail();
        });

    turns.acquire(2);

    assertThat(System.nanoTime() - began).isGreaterThan(TimeUnit.SECONDS.toNanos(1));
    assertThat(jobs.figures().getFirst().recentFailure()).isEqualTo("java.lang.StackOverflowError");
    assertThat(seen).isEmpty();
  }

  @Test
  void failuresAreLoggedOnceAMinuteAndStayRecentForAMinute() {
    JobAccount account = new JobAccount();

    assertThat(
            LongStream.rangeClosed(0, 150)
                .filter(
                    second ->
                        account.failed(
                            new IllegalStateException(), TimeUnit.SECONDS.toNanos(second))))
        .containsExactly(0L, 60L, 120L);
    assertThat(account.figures("job", TimeUnit.SECONDS.toNanos(209)).recentFailure()).isNotEmpty();
    assertThat(account.figures("job", TimeUnit.SECONDS.toNanos(210)))
        .isEqualTo(new JobFigures("job", 0, 151, ""));
  }

  @Test
  void aJobThatHasHaltedTheNodeRunsNothingMore() {
    Worker worker = jobs.start(Job.queue("vital", 2, HALT).atStop(Stop.finish(Stop.FOREVER)));
    worker.execute(JobsTest::fail);
    worker.execute(() -> seen.add("ran"));

    jobs.close();

    assertThat(seen).containsExactly("halted by vital");
  }

  @Test
  void aFullQueueRefusesAndAStopInterrupts() {
    Worker worker = jobs.start(Job.queue("short", 1, REPORT));
    CompletableFuture<Boolean> began = new CompletableFuture<>();
    worker.execute(
        () -> {
          began.complete(true);
          try {
            new Semaphore(0).acquire();
          } catch (InterruptedException e) {
            seen.add("interrupted");
          }
        });
    began.join();

    assertThat(worker.offer(() -> seen.add("waited"))).isTrue();
    assertThat(worker.offer(() -> seen.add("refused"))).isFalse();
    jobs.close();

    assertThat(seen).containsExactly("interrupted");
    assertThat(worker.offer(() -> {})).isFalse();
  }

  @Test
  void whatStartedLastStopsFirstEvenIfAStepFails() {
    jobs.atStop(() -> seen.add("file closed"));
    Worker writer = jobs.start(Job.timer("writer", REPORT).atStop(Stop.finish(Stop.FOREVER)));
    var _ = writer.schedule(() -> seen.add("not due"), 1, TimeUnit.HOURS);
    jobs.atStop(() -> writer.execute(() -> seen.add("last write")));
    jobs.atStop(JobsTest::fail);

    assertThatThrownBy(jobs::close).isInstanceOf(StackOverflowError.class);

    assertThat(seen).containsExactly("last write", "file closed");
  }

  @Test
  void jobsThatNameTheSameThreadShareIt() {
    CompletableFuture<Thread> first = new CompletableFuture<>();
    CompletableFuture<Thread> second = new CompletableFuture<>();
    jobs.repeat(
        Job.periodic("a", 1, REPORT).on("both"), () -> first.complete(Thread.currentThread()));
    jobs.repeat(
        Job.periodic("b", 1, REPORT).on("both"), () -> second.complete(Thread.currentThread()));

    assertThat(first.join()).isSameAs(second.join());
    assertThat(first.join().getName()).isEqualTo("both");
  }
}
