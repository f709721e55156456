package dev.palisade.raft.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.jobs.ActorThread.Deadline;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class EventLoopActorTest {

  private final CompletableFuture<Throwable> halted = new CompletableFuture<>();
  private final Jobs jobs = new Jobs((_, cause) -> halted.complete(cause));
  private final Worker worker = jobs.start(Job.network("actor", Job.OnFailure.HALT));
  private final EventLoopGroup loop = worker.loop();
  private final EventLoopActor actor = new EventLoopActor(worker);
  private final AtomicInteger turns = new AtomicInteger();

  @AfterEach
  void end() {
    actor.stop();
    jobs.close();
  }

  @Test
  void aSignalDuringAnIdleTurnCausesAnother() throws Exception {
    Semaphore began = new Semaphore(0);
    actor.start(
        () -> {
          if (turns.incrementAndGet() < 100) {
            actor.signal();
          }
          began.release();
          return false;
        },
        Deadline.NEVER);

    assertThat(began.tryAcquire(100, 30, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void anEarlierDeadlineReplacesALaterOne() throws Exception {
    AtomicLong due = new AtomicLong(System.nanoTime() + TimeUnit.HOURS.toNanos(1));
    Semaphore reached = new Semaphore(0);
    actor.start(
        () -> {
          if (System.nanoTime() - due.get() >= 0) {
            reached.release();
          }
          return false;
        },
        due::get);
    awaitQueuedTasks();

    due.set(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(50));
    actor.signal();

    assertThat(reached.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void anActorThatAlwaysHasWorkLetsItsThreadReadSockets() throws Exception {
    CompletableFuture<Integer> turnsUntilAccepted = new CompletableFuture<>();
    Channel port = listen(() -> turnsUntilAccepted.complete(turns.get()));
    try (Socket peer = new Socket()) {
      actor.start(
          () -> {
            if (turns.incrementAndGet() == 1) {
              peer.connect(port.localAddress());
            }
            actor.signal();
            return true;
          },
          Deadline.NEVER);

      assertThat(turnsUntilAccepted.get()).isLessThan(10_000);
    }
  }

  @Test
  void aFailedTurnHaltsAndIsTheLast() throws Exception {
    Error broken = new AssertionError("broken");
    actor.start(
        () -> {
          turns.incrementAndGet();
          throw broken;
        },
        Deadline.NEVER);
    assertThat(halted.get()).isSameAs(broken);

    actor.signal();
    awaitQueuedTasks();

    assertThat(turns).hasValue(1);
    assertThat(actor.figures().isAlive()).isFalse();
  }

  @Test
  void noTurnRunsAfterTheStop() throws Exception {
    actor.start(() -> turns.incrementAndGet() > 0, Deadline.NEVER);
    awaitQueuedTasks();

    actor.stop();
    int atStop = turns.get();
    actor.signal();
    awaitQueuedTasks();

    assertThat(atStop).isPositive();
    assertThat(turns).hasValue(atStop);
  }

  private void awaitQueuedTasks() throws Exception {
    loop.schedule(() -> {}, 0, TimeUnit.NANOSECONDS).get();
  }

  private Channel listen(Runnable accepted) throws InterruptedException {
    return new ServerBootstrap()
        .group(loop)
        .channel(NioServerSocketChannel.class)
        .childHandler(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel channel) {
                accepted.run();
              }
            })
        .bind(InetAddress.getLoopbackAddress(), 0)
        .sync()
        .channel();
  }
}
