package dev.palisade.cli.compare;

import dev.palisade.cli.bench.BenchKeys;
import dev.palisade.cli.bench.ClosedLoop;
import dev.palisade.cli.bench.Load;
import dev.palisade.cli.bench.LoadResult;
import dev.palisade.cli.bench.OpenLoop;
import dev.palisade.cli.rig.RigCluster;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** Gets and updates of objects in turn, as Kubernetes makes them, with one watch on all. */
final class EverydayCalls implements AutoCloseable {
  private static final int OBJECTS = 2_000;

  private final SpreadEtcdClient client;
  private final BenchKeys content = new BenchKeys(2_048, new Random(1));
  private final AtomicInteger begun = new AtomicInteger();
  private final Recorder updateNanos = new Recorder(3);
  private final Recorder eventNanos = new Recorder(3);
  private final Load load = new Load(_ -> next(), _ -> "failed", Load.Progress.NONE);
  private long failed;

  /** Connects, and makes the first put. */
  EverydayCalls(RigCluster cluster) {
    client = new SpreadEtcdClient(cluster.etcdEndpoints(), cluster.nodes().clientTls());
    try {
      client.compareAndPut(0, content.value(0)).toCompletableFuture().join();
      client.watchAll(
          value ->
              eventNanos.recordValue(System.nanoTime() - value.asReadOnlyByteBuffer().getLong()));
    } catch (RuntimeException e) {
      client.close();
      throw e;
    }
  }

  /** Makes so many calls a second, and returns the times of the updates among them. */
  LoadResult updatesAt(int rate, Duration length) throws InterruptedException, TimeoutException {
    updateNanos.reset();
    LoadResult all = OpenLoop.run(rate, length.toNanos(), load);
    failed += all.failed();
    return new LoadResult(
        rate, all.elapsedNanos(), updateNanos.getIntervalHistogram(), all.errors());
  }

  /** Returns the calls a second of so many callers. */
  double withoutPause(int callers, Duration length) throws InterruptedException, TimeoutException {
    eventNanos.reset();
    LoadResult all = ClosedLoop.run(callers, length.toNanos(), load);
    failed += all.failed();
    return all.operationsPerSecond();
  }

  /**
   * The times from the start of an update to its event, since those callers began. Call it once.
   */
  Histogram eventNanos() {
    return eventNanos.getIntervalHistogram();
  }

  long failed() {
    return failed;
  }

  private CompletionStage<?> next() {
    int number = Math.floorMod(begun.getAndIncrement(), 2 * OBJECTS);
    if (number % 2 == 0) {
      return client.get(BenchKeys.key(ThreadLocalRandom.current().nextInt(OBJECTS)));
    }
    long start = System.nanoTime();
    byte[] value = content.value(number / 2).clone();
    ByteBuffer.wrap(value).putLong(start);
    return client
        .compareAndPut(number / 2, value)
        .thenRun(() -> updateNanos.recordValue(System.nanoTime() - start));
  }

  @Override
  public void close() {
    client.close();
  }
}
