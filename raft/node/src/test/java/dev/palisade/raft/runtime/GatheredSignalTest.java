package dev.palisade.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.jobs.EventLoops;
import io.netty.channel.EventLoopGroup;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class GatheredSignalTest {
  private final EventLoopGroup loop = EventLoops.single("clients");
  private final AtomicInteger sent = new AtomicInteger();
  private final GatheredSignal signal = new GatheredSignal(sent::incrementAndGet);

  @AfterEach
  void end() {
    EventLoops.end(loop);
  }

  @Test
  void eachPassOfTheLoopSendsOneSignal() throws Exception {
    signal.gatherOn(loop.next());
    for (int pass = 1; pass <= 2; pass++) {
      loop.submit(
              () -> {
                signal.run();
                signal.run();
              })
          .get();
      assertThat(loop.submit(sent::get).get()).isEqualTo(pass);
    }
  }

  @Test
  void aBusyLoopDoesNotDelayOtherThreads() throws Exception {
    signal.gatherOn(loop.next());
    var sentWhileBusy =
        loop.submit(
            () -> {
              signal.run();
              CompletableFuture.runAsync(signal, Thread::startVirtualThread).join();
              return sent.get();
            });
    assertThat(sentWhileBusy.get()).isEqualTo(1);
  }
}
