package dev.palisade.kv.server.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.port.ClientLoop;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.kv.state.store.StateStorage;
import dev.palisade.kv.state.store.Store;
import dev.palisade.proto.kv.SaveSnapshotResponse;
import dev.palisade.raft.Snapshot;
import dev.palisade.raft.replica.NoSnapshots;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class SaveStreamTest {
  private static final Map<String, String> CONFIG =
      Map.of(
          "data",
          "unused",
          "node-id",
          "1",
          "cluster-id",
          "7",
          "members",
          "1=127.0.0.1:7000,127.0.0.1:7001");

  private final CompletableFuture<Throwable> error = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final AtomicBoolean isPinned = new AtomicBoolean(true);

  @Test
  void aClientThatReadsNothingIsGivenUpAndTheSnapshotMayBeDeletedAgain() throws Exception {
    ClientLoop clients = new ClientLoop(ImmediateEventExecutor.INSTANCE, error::complete);
    SaveStream<SaveSnapshotResponse> stream =
        new SaveStream<>(new SilentClient(), clients, 20, () -> ended.complete(null));
    ServerConfig config = ServerConfig.load(CONFIG, Map.of(), Optional.empty());
    stream.start(
        Thread::startVirtualThread,
        new SaveStream.Source(config, "5-1", new OneSnapshot(), new OnePart()),
        SnapshotFormat.NATIVE,
        () -> isPinned.set(false));

    Status status = Status.fromThrowable(error.get(60, TimeUnit.SECONDS));
    assertThat(status.getCode()).isEqualTo(Status.Code.ABORTED);
    assertThat(status.getDescription())
        .isEqualTo("the client reads too slowly: it is 20 ms late at 128 KiB/s");
    ended.get(60, TimeUnit.SECONDS);
    assertThat(isPinned).isFalse();
  }

  /** It reads a little before each wait becomes too long. */
  @Test
  void aClientThatReadsAlmostNothingIsGivenUpToo() throws Exception {
    ClientLoop clients = new ClientLoop(ImmediateEventExecutor.INSTANCE, error::complete);
    SaveStream<SaveSnapshotResponse> stream =
        new SaveStream<>(new SlowClient(), clients, 200, () -> ended.complete(null));
    ServerConfig config = ServerConfig.load(CONFIG, Map.of(), Optional.empty());
    stream.start(
        Thread::startVirtualThread,
        new SaveStream.Source(config, "5-1", new OneSnapshot(), new OnePart()),
        SnapshotFormat.NATIVE,
        () -> isPinned.set(false));

    assertThat(Status.fromThrowable(error.get(30, TimeUnit.SECONDS)).getDescription())
        .startsWith("the client reads too slowly");
    ended.get(60, TimeUnit.SECONDS);
  }

  private static final class OnePart extends NoSnapshots {
    @Override
    public Optional<List<Part>> parts(String reference) {
      return Optional.of(List.of(new Part("state", 100, 0)));
    }

    @Override
    public Optional<ByteBuffer> read(String reference, String part, long offset, int maxBytes) {
      return Optional.of(ByteBuffer.allocate(1));
    }
  }

  private static final class OneSnapshot implements StateStorage {
    private final MemoryStore store = new MemoryStore();

    @Override
    public Store store() {
      return store;
    }

    @Override
    public Store restore(Snapshot snapshot) {
      return store;
    }

    @Override
    public Pin pin(String reference) {
      return () -> {};
    }

    @Override
    public Optional<ByteBuffer> manifest(String reference) {
      return Optional.of(ByteBuffer.allocate(1));
    }

    @Override
    public void close() {}
  }

  /** It stays connected, but its window is always full. */
  private class SilentClient extends ServerCallStreamObserver<SaveSnapshotResponse> {
    @Override
    public boolean isReady() {
      return false;
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public void onNext(SaveSnapshotResponse response) {
      error.complete(new AssertionError("was sent " + response));
    }

    @Override
    public void onError(Throwable failure) {
      error.complete(failure);
    }

    @Override
    public void onCompleted() {
      error.complete(new AssertionError("completed"));
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {}

    @Override
    public void setOnReadyHandler(Runnable handler) {}

    @Override
    public void setCompression(String compression) {}

    @Override
    public void setMessageCompression(boolean enable) {}

    @Override
    public void disableAutoInboundFlowControl() {}

    @Override
    public void request(int count) {}
  }

  /** It takes a message every 20 ms. */
  private final class SlowClient extends SilentClient {
    private volatile boolean isReady = true;
    private volatile Runnable whenReady = () -> {};

    @Override
    public boolean isReady() {
      return isReady;
    }

    @Override
    public void setOnReadyHandler(Runnable handler) {
      whenReady = handler;
    }

    @Override
    public void onNext(SaveSnapshotResponse response) {
      isReady = false;
      CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS)
          .execute(
              () -> {
                isReady = true;
                whenReady.run();
              });
    }
  }
}
