package dev.palisade.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.jobs.Jobs;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CatchUpReadsTest {
  private static final long READ_NANOS = 50_000_000;

  @Test
  void theNextReadWaitsAtLeastAsLongAsTheLastOneTook() throws Exception {
    AtomicLong firstEnded = new AtomicLong();
    CompletableFuture<Long> secondBegan = new CompletableFuture<>();
    try (Jobs jobs = Jobs.withoutNode()) {
      CatchUpReads reads = new CatchUpReads(jobs);
      reads.run(
          () -> {
            long began = System.nanoTime();
            while (System.nanoTime() - began < READ_NANOS) {
              Thread.onSpinWait();
            }
            firstEnded.set(System.nanoTime());
          });
      reads.run(() -> secondBegan.complete(System.nanoTime()));
      long began = secondBegan.get(30, TimeUnit.SECONDS);
      assertThat(began - firstEnded.get()).isGreaterThanOrEqualTo(READ_NANOS);
    }
  }
}
