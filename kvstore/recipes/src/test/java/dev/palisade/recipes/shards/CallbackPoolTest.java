package dev.palisade.recipes.shards;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CallbackPoolTest {
  @Test
  void callbacksThatHangBlockNoOther() throws InterruptedException {
    CallbackPool pool = new CallbackPool("test");
    Semaphore gate = new Semaphore(0);
    CountDownLatch last = new CountDownLatch(1);
    for (int i = 0; i < 100; i++) {
      pool.execute(gate::acquireUninterruptibly);
    }

    pool.execute(last::countDown);

    assertThat(last.await(1, TimeUnit.MINUTES)).isTrue();
    gate.release(100);
  }
}
