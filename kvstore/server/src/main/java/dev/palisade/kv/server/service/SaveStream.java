package dev.palisade.kv.server.service;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.port.ClientLoop;
import dev.palisade.kv.server.port.ErrorStatus;
import dev.palisade.kv.state.store.StateStorage;
import dev.palisade.kv.state.store.Store;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.SaveSnapshotHeader;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Job.Stop;
import dev.palisade.raft.replica.spi.SnapshotStore;
import dev.palisade.raft.replica.spi.SnapshotStore.Part;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends one snapshot to an operator, as fast as the client reads it, on a thread of its own. */
final class SaveStream<R> {
  /** The source of the snapshot. */
  record Source(
      ServerConfig config, String reference, StateStorage storage, SnapshotStore snapshots) {}

  private static final Logger LOG = LoggerFactory.getLogger("palisade.snapshots");
  static final Job FILES = Job.parallel("save-files", REPORT).atStop(Stop.finish(0));
  static final Job STATE =
      Job.parallel("save-state", REPORT).atLowPriority().atStop(Stop.finish(0));
  private static final int CHUNK_BYTES = 256 << 10;

  /** A client that reads more slowly than this, 1 Mbit/s, uses up its patience. */
  private static final long LEAST_BYTES_A_SECOND = 128 << 10;

  private final ServerCallStreamObserver<R> observer;

  private final ClientLoop clients;
  private final long patienceMillis;
  private final Runnable ended;

  /** Has a permit when the call takes another message, or is cancelled. */
  private final Semaphore ready = new Semaphore(0);

  /**
   * A permit was given, and its message is not sent yet; only for the thread that serves clients.
   */
  private boolean awaitsMessage;

  /** How long the client may still let this stream wait; only for the thread that sends. */
  private long patienceNanos;

  /**
   * Must be created before the call's method returns.
   *
   * @param patienceMillis a client that reads nothing for this long counts as gone, and so does one
   *     that is this late at the least speed
   */
  SaveStream(
      ServerCallStreamObserver<R> observer,
      ClientLoop clients,
      long patienceMillis,
      Runnable ended) {
    this.observer = observer;

    this.clients = clients;
    this.patienceMillis = patienceMillis;
    patienceNanos = TimeUnit.MILLISECONDS.toNanos(patienceMillis);
    this.ended = ended;
    observer.setOnReadyHandler(this::signal);
    observer.setOnCancelHandler(this::signal);
    signal();
  }

  void refuse(Error error) {
    ended.run();
    clients.run(() -> observer.onError(ErrorStatus.of(error)));
  }

  /** Sends the files of a snapshot, and then closes the pin. */
  void start(Executor thread, Source source, SnapshotFormat<R> format, StateStorage.Pin pin) {
    thread.execute(() -> run(source.reference(), () -> send(source, format), pin::close));
  }

  /** Sends what the encoder makes of a snapshot of the store, and then closes that. */
  void start(Executor thread, Store snapshot, StateEncoder<R> encoder) {
    thread.execute(() -> run("for etcd", () -> encode(snapshot, encoder), snapshot::close));
  }

  @FunctionalInterface
  private interface Sending {
    void run() throws IOException;
  }

  private void run(String name, Sending sending, Runnable release) {
    try {
      try {
        sending.run();
      } finally {
        // First, so that the client may save again as soon as its call has ended.
        release.run();
        ended.run();
      }
      clients.run(observer::onCompleted);
    } catch (IOException | RuntimeException e) {
      LOG.warn("snapshot {} was not saved: {}", name, e.getMessage());
      clients.run(
          () ->
              observer.onError(
                  Status.ABORTED.withDescription(e.getMessage()).asRuntimeException()));
    }
  }

  private void encode(Store snapshot, StateEncoder<R> encoder) throws IOException {
    encoder.encode(
        snapshot,
        this::requireClient,
        (message, bytes) -> {
          snapshot.idle();
          next(message, bytes);
        });
  }

  private void requireClient() {
    if (observer.isCancelled()) {
      throw new CancellationException("the client closed the call");
    }
  }

  private boolean awaitRoom() throws InterruptedIOException {
    try {
      return ready.tryAcquire(patienceNanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("this node stops");
    }
  }

  private void send(Source source, SnapshotFormat<R> format) throws IOException {
    String reference = source.reference();
    Thread.currentThread().setName("save-" + reference);
    List<Part> parts =
        source
            .snapshots()
            .parts(reference)
            .orElseThrow(() -> new IOException("the snapshot was damaged; save it again"));
    ByteBuffer manifest = source.storage().manifest(reference).orElseThrow(SaveStream::gone);
    next(
        format.header(
            SaveSnapshotHeader.newBuilder()
                .setManifest(ByteString.copyFrom(manifest))
                .setClusterId(source.config().clusterId())
                .setNode(source.config().self().value())
                .setCreatedMillis(System.currentTimeMillis())
                .build()),
        0);
    for (Part part : parts) {
      for (long at = 0; at < part.bytes(); ) {
        ByteBuffer bytes =
            source
                .snapshots()
                .read(reference, part.name(), at, CHUNK_BYTES)
                .orElseThrow(SaveStream::gone);
        if (!bytes.hasRemaining()) {
          throw new IOException(part.name() + " ends at " + at + " of " + part.bytes() + " bytes");
        }
        at += bytes.remaining();
        next(format.chunk(UnsafeByteOperations.unsafeWrap(bytes)), bytes.remaining());
      }
    }
    for (R last : format.trailer()) {
      next(last, 0);
    }
  }

  private static IOException gone() {
    return new IOException("the snapshot is gone; save it again");
  }

  private void next(R response, int bytes) throws IOException {
    long began = System.nanoTime();
    if (!awaitRoom()) {
      throw new IOException(
          "the client reads too slowly: it is %d ms late at %d KiB/s"
              .formatted(patienceMillis, LEAST_BYTES_A_SECOND >> 10));
    }
    patienceNanos -= System.nanoTime() - began;
    requireClient();
    clients.run(
        () -> {
          observer.onNext(response);
          awaitsMessage = false;
          signal();
        });
    long earned = bytes * TimeUnit.SECONDS.toNanos(1) / LEAST_BYTES_A_SECOND;
    patienceNanos = Math.min(patienceNanos + earned, TimeUnit.MILLISECONDS.toNanos(patienceMillis));
  }

  private void signal() {
    if (!awaitsMessage && (observer.isReady() || observer.isCancelled())) {
      awaitsMessage = true;
      ready.release();
    }
  }
}
