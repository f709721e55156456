package dev.palisade.kv.server.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReadSlicesTest {
  private long nowNanos;
  private int yields;

  @Test
  void aReadYieldsOnceForEachMillisecondOfItsOwnWork() {
    Runnable pause = new ReadSlices(() -> nowNanos, this::waitForABusyProcessor);

    for (int row = 0; row < 300; row++) {
      nowNanos += TimeUnit.MICROSECONDS.toNanos(10);
      pause.run();
    }

    assertThat(yields).isEqualTo(3);
  }

  private void waitForABusyProcessor() {
    yields++;
    nowNanos += TimeUnit.MILLISECONDS.toNanos(20);
  }
}
