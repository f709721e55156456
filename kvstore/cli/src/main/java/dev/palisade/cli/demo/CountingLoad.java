package dev.palisade.cli.demo;

import dev.palisade.client.Bytes;
import dev.palisade.client.KeyValue;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/**
 * Writers that each count up in their own key: 1, 2, 3, … So every put has a number. A lost put
 * shows as a value that is too low, and one that took effect twice as a version that is too high.
 */
final class CountingLoad {
  private final PalisadeClient client;
  private final int writers;
  private final AtomicLongArray sent;
  private final AtomicLongArray acknowledged;
  private final AtomicLong successes = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private final ExecutorService threads = Executors.newCachedThreadPool();

  /** A put counts down the latch that it found when it was sent. */
  private volatile CountDownLatch nextPut = new CountDownLatch(1);

  CountingLoad(PalisadeClient client, int writers) {
    this.client = client;
    this.writers = writers;
    sent = new AtomicLongArray(writers);
    acknowledged = new AtomicLongArray(writers);
  }

  /** Writes until {@link #stop}. */
  void start() {
    IntStream.range(0, writers).forEach(writer -> threads.execute(() -> write(writer)));
  }

  /** Returns once the last puts have ended. */
  void stop() {
    threads.close();
  }

  private void write(int writer) {
    while (!threads.isShutdown()) {
      long number = sent.incrementAndGet(writer);
      CountDownLatch awaited = nextPut;
      try {
        client.put(key(writer), Bytes.of(Long.toString(number)));
        acknowledged.set(writer, number);
        successes.incrementAndGet();
        awaited.countDown();
      } catch (PalisadeException e) {
        failed.incrementAndGet();
      }
    }
  }

  /** Waits until a put that is sent from now on is acknowledged; false if none is in this time. */
  boolean awaitNextPut(Duration atMost) throws InterruptedException {
    nextPut = new CountDownLatch(1);
    return nextPut.await(atMost.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Puts that were refused, or whose outcome is unknown. */
  long failed() {
    return failed.get();
  }

  /** Puts acknowledged so far. */
  long acknowledged() {
    return successes.get();
  }

  /** Reads all counters back. Returns what is wrong, or empty if all are right. */
  Optional<String> wrong() {
    for (int writer = 0; writer < writers; writer++) {
      long sure = acknowledged.get(writer);
      Optional<KeyValue> found = client.get(key(writer)).kv();
      long value = found.map(kv -> Long.parseLong(kv.value().asText())).orElse(0L);
      long version = found.map(KeyValue::version).orElse(0L);
      if (value < sure || value > sent.get(writer)) {
        return Optional.of(
            key(writer) + " is " + value + ", but put " + sure + " was acknowledged");
      }
      if (version > value) {
        return Optional.of(key(writer) + " was put " + version + " times for " + value + " puts");
      }
    }
    return Optional.empty();
  }

  private static Bytes key(int writer) {
    return Bytes.of("demo/counter-" + writer);
  }
}
