package dev.palisade.kv.server.service;

import com.google.protobuf.UnsafeByteOperations;
import dev.palisade.kv.etcd.cluster.EtcdVersion;
import dev.palisade.kv.rocks.BackupHeader;
import dev.palisade.kv.rocks.PaddedBackup;
import dev.palisade.kv.rocks.SnapshotManifest;
import dev.palisade.kv.server.port.ClientLoop;
import dev.palisade.proto.etcd.SnapshotResponse;
import dev.palisade.proto.kv.SaveSnapshotHeader;
import dev.palisade.proto.kv.SaveSnapshotResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Turns what a {@link SaveStream} sends into the answers of etcd's call Snapshot: the bytes of a
 * backup, which the client only writes to a file. That stream has a thread of its own, while the
 * call may be used only by the thread that serves clients.
 */
final class EtcdBackup extends ServerCallStreamObserver<SaveSnapshotResponse> {
  private final ServerCallStreamObserver<SnapshotResponse> caller;
  private final ClientLoop clients;
  private final AtomicInteger unsentAnswers = new AtomicInteger();
  private volatile boolean isCallerReady;
  private Runnable whenReady = () -> {};
  private @Nullable PaddedBackup backup;
  private long remainingBytes;

  /** Must be created before the call's method returns. */
  EtcdBackup(StreamObserver<SnapshotResponse> observer, ClientLoop clients) {
    caller = (ServerCallStreamObserver<SnapshotResponse>) observer;
    this.clients = clients;
    isCallerReady = caller.isReady();
    caller.setOnReadyHandler(this::lookAtCaller);
  }

  @Override
  public void onNext(SaveSnapshotResponse next) {
    if (!next.hasHeader()) {
      Objects.requireNonNull(backup).passed(next.getChunk().asReadOnlyByteBuffer());
      send(next.getChunk().asReadOnlyByteBuffer());
      return;
    }
    PaddedBackup begun = new PaddedBackup(headerOf(next.getHeader()));
    backup = begun;
    remainingBytes = begun.bytes();
    send(begun.beginning());
  }

  private static BackupHeader headerOf(SaveSnapshotHeader header) {
    try {
      return new BackupHeader(
          header.getClusterId(),
          header.getNode(),
          header.getCreatedMillis(),
          SnapshotManifest.decode(header.getManifest().asReadOnlyByteBuffer()));
    } catch (IOException e) {
      throw new IllegalStateException("this node has just encoded the manifest", e);
    }
  }

  @Override
  public void onCompleted() {
    send(Objects.requireNonNull(backup).end());
    clients.run(caller::onCompleted);
  }

  @Override
  public void onError(Throwable error) {
    clients.run(() -> caller.onError(error));
  }

  private void send(ByteBuffer bytes) {
    remainingBytes -= bytes.remaining();
    SnapshotResponse answer =
        SnapshotResponse.newBuilder()
            .setBlob(UnsafeByteOperations.unsafeWrap(bytes))
            .setRemainingBytes(remainingBytes)
            .setVersion(EtcdVersion.OF_CLUSTER)
            .build();
    unsentAnswers.incrementAndGet();
    clients.run(
        () -> {
          caller.onNext(answer);
          isCallerReady = false;
          unsentAnswers.decrementAndGet();
          lookAtCaller();
        });
  }

  private void lookAtCaller() {
    isCallerReady = caller.isReady();
    whenReady.run();
  }

  @Override
  public boolean isReady() {
    return unsentAnswers.get() == 0 && isCallerReady;
  }

  @Override
  public void setOnReadyHandler(Runnable handler) {
    whenReady = handler;
  }

  @Override
  public boolean isCancelled() {
    return caller.isCancelled();
  }

  @Override
  public void setOnCancelHandler(Runnable handler) {
    caller.setOnCancelHandler(handler);
  }

  @Override
  public void setCompression(String name) {
    caller.setCompression(name);
  }

  @Override
  public void setMessageCompression(boolean isOn) {
    caller.setMessageCompression(isOn);
  }

  @Override
  public void disableAutoInboundFlowControl() {
    caller.disableAutoRequest();
  }

  @Override
  public void request(int count) {
    caller.request(count);
  }
}
