package dev.palisade.kv.server.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.read.RangeReader;
import dev.palisade.kv.server.port.ClientConnection;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.raft.jobs.Jobs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LongReadsTest {
  private final KvStateMachine machine = new KvStateMachine(new MemoryStore());
  private final BlockingQueue<String> failures = new LinkedBlockingQueue<>();
  private final BlockingQueue<String> done = new LinkedBlockingQueue<>();
  private final CountDownLatch began = new CountDownLatch(1);
  private final CountDownLatch goOn = new CountDownLatch(1);

  private final class Read implements RangeReader.LongRead {
    @Override
    public void run(StateView view, Runnable pause) {
      began.countDown();
      try {
        goOn.await();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
      done.add("read");
    }

    @Override
    public void failed(String why) {
      failures.add(why);
    }
  }

  @Test
  void aNinthReadOfAConnectionIsRefusedAndItsPlaceIsFreeAgainLater() throws Exception {
    ClientConnection connection = new ClientConnection(null, 0);
    try (Jobs jobs = Jobs.withoutNode()) {
      LongReads reads = new LongReads(jobs);
      for (int i = 0; i < 9; i++) {
        reads.run(connection, machine.view(), new Read());
      }
      assertThat(failures).containsExactly("too many long reads of this connection wait");
      goOn.countDown();
      for (int i = 0; i < 8; i++) {
        done.take();
      }
      // The read ends a moment before its place is free.
      Awaitility.await("its places are free")
          .atMost(Duration.ofSeconds(50))
          .until(() -> connection.addLongReads(0) == 0);
      reads.run(connection, machine.view(), new Read());
      done.take();
      assertThat(failures).hasSize(1);
    }
  }

  @Test
  void readsBeyondThoseOfTheNodeAreRefusedAndOneIsUnderWay() throws Exception {
    List<ClientConnection> connections = new ArrayList<>();
    try (Jobs jobs = Jobs.withoutNode()) {
      LongReads reads = new LongReads(jobs);
      reads.run(new ClientConnection(null, 0), machine.view(), new Read());
      began.await(); // It does not wait in the queue.
      for (int i = 0; i < 64; i++) {
        if (i % 8 == 0) {
          connections.add(new ClientConnection(null, 0));
        }
        reads.run(connections.getLast(), machine.view(), new Read());
      }
      assertThat(failures).isEmpty();
      ClientConnection last = new ClientConnection(null, 0);
      reads.run(last, machine.view(), new Read());
      assertThat(failures).containsExactly("too many long reads wait on this node");
      assertThat(last.addLongReads(0)).as("what was refused holds no place").isZero();
      goOn.countDown();
      for (int i = 0; i < 65; i++) {
        done.take();
      }
    }
  }

  @Test
  void aReadThatFailsEndsAloneAndSaysSo() throws Exception {
    try (Jobs jobs = Jobs.withoutNode()) {
      LongReads reads = new LongReads(jobs);
      goOn.countDown();
      reads.run(
          new ClientConnection(null, 0),
          machine.view(),
          new RangeReader.LongRead() {
            @Override
            public void run(StateView view, Runnable pause) {
              throw new IllegalStateException("as ordered");
            }

            @Override
            public void failed(String why) {
              failures.add(why);
            }
          });
      assertThat(failures.take()).isEqualTo("the state could not be read");
      reads.run(new ClientConnection(null, 0), machine.view(), new Read());
      assertThat(done.take()).isEqualTo("read");
    }
  }

  @Test
  void aShortReadDoesNotWaitForLongOnes() throws Exception {
    CountDownLatch shortOnesAreRead = new CountDownLatch(1);
    ClientConnection greedy = new ClientConnection(null, 0);
    try (Jobs jobs = Jobs.withoutNode()) {
      LongReads reads = new LongReads(jobs);
      for (int i = 0; i < 8; i++) {
        reads.run(greedy, machine.view(), new Scan(shortOnesAreRead));
      }
      goOn.countDown();
      reads.run(new ClientConnection(null, 0), machine.view(), new Read());
      assertThat(done.take()).isEqualTo("read");
      shortOnesAreRead.countDown();
      for (int i = 0; i < 8; i++) {
        assertThat(done.take()).isEqualTo("scan");
      }
    }
    assertThat(greedy.addLongReads(0)).isZero();
    assertThat(failures).isEmpty();
  }

  @Test
  void getsThatWaitForTheDiskRunAsideAndNoneIsRefusedWhenTheReadersAreFull() {
    AtomicLong millisHere = new AtomicLong();
    try (Jobs jobs = Jobs.withoutNode()) {
      LongReads reads = new LongReads(jobs, () -> millisHere.get() * 1_000_000);
      for (int i = 0; i < 400; i++) {
        reads.runGet(millisHere::incrementAndGet, machine::view, new Read());
      }
      goOn.countDown();
    }
    assertThat(done).hasSizeBetween(4 * 64, 4 * 65).hasSize(400 - millisHere.intValue());
    assertThat(failures).isEmpty();
  }

  /** Has no end until it is allowed to. */
  private final class Scan implements RangeReader.LongRead {
    private final CountDownLatch allowed;

    Scan(CountDownLatch allowed) {
      this.allowed = allowed;
    }

    @Override
    public void run(StateView view, Runnable pause) {
      while (allowed.getCount() > 0) {
        pause.run();
      }
      done.add("scan");
    }

    @Override
    public void failed(String why) {
      failures.add(why);
    }
  }
}
