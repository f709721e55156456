package dev.palisade.kv.server.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.kv.flight.FlightRecording;
import dev.palisade.kv.server.observe.DebugReport;
import dev.palisade.kv.server.observe.RecentEvents;
import dev.palisade.kv.server.port.ClientLoop;
import dev.palisade.proto.kv.CollectResponse;
import dev.palisade.raft.jobs.Jobs;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.netty.util.concurrent.DefaultEventExecutor;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whoever asks for debug files again and again gets them once. */
@Tag("long")
class DebugFilesCallTest {
  /** A caller that reads when the test says so. */
  private static final class Caller extends ServerCallStreamObserver<CollectResponse> {
    final List<CollectResponse> read = new CopyOnWriteArrayList<>();
    volatile boolean isReady;
    volatile boolean isComplete;
    volatile @Nullable Status refusal;
    volatile Runnable whenReady = () -> {};

    @Override
    public boolean isReady() {
      return isReady;
    }

    @Override
    public void onNext(CollectResponse piece) {
      read.add(piece);
    }

    @Override
    public void onError(Throwable failure) {
      refusal = Status.fromThrowable(failure);
    }

    @Override
    public void onCompleted() {
      isComplete = true;
    }

    @Override
    public void setOnReadyHandler(Runnable handler) {
      whenReady = handler;
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {}

    @Override
    public void setCompression(String compression) {}

    @Override
    public void disableAutoInboundFlowControl() {}

    @Override
    public void request(int count) {}

    @Override
    public void setMessageCompression(boolean enable) {}
  }

  private static void assertOverloaded(Caller caller) {
    assertThat(caller.refusal)
        .isNotNull()
        .satisfies(
            status -> assertThat(status.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED));
  }

  @Test
  void oneCallerIsServedAsFastAsItReadsAndOthersAreRefusedUntilSomeTimeLater(@TempDir Path folder) {
    DefaultEventExecutor clients = new DefaultEventExecutor();
    try (Jobs jobs = Jobs.withoutNode();
        DebugReport report =
            new DebugReport(
                jobs, "node-id=1\n", new RecentEvents(_ -> {}), new FlightRecording(1, folder))) {
      DebugFilesCall files =
          new DebugFilesCall(1, report, jobs, new ClientLoop(clients, violation -> {}));
      Caller first = new Caller();
      files.serve(first);
      Caller second = new Caller();
      files.serve(second);
      assertOverloaded(second);

      assertThat(first.read).isEmpty();
      first.isReady = true;
      await("the files")
          .atMost(Duration.ofSeconds(50))
          .until(
              () -> {
                first.whenReady.run();
                return first.isComplete;
              });
      assertThat(first.read)
          .extracting(CollectResponse::getFile)
          .contains("settings.txt", "threads.txt", "flight.jfr");
      assertThat(first.read.stream().mapToInt(each -> each.getContent().size()).sum())
          .isBetween(1_000, 8 << 20);

      Caller third = new Caller();
      files.serve(third);
      assertOverloaded(third);

    } finally {
      clients.shutdownGracefully();
    }
  }
}
