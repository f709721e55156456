package dev.palisade.client;

import dev.palisade.proto.kv.SaveSnapshotHeader;
import dev.palisade.proto.kv.SaveSnapshotRequest;
import dev.palisade.proto.kv.SaveSnapshotResponse;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads a snapshot while a node sends it: a manifest, then the bytes that the manifest describes.
 * The node sends no faster than they are read. Not thread-safe; close it to end the call.
 */
public final class SnapshotReader implements AutoCloseable {
  private static final long PATIENCE_SECONDS = 30;

  /** The most messages in flight, of up to 256 KiB each. */
  private static final int WINDOW = 8;

  private final NodeCall call;
  private final Incoming incoming = new Incoming();
  private SaveSnapshotHeader header = SaveSnapshotHeader.getDefaultInstance();

  SnapshotReader(NodeCall call) {
    this.call = call;
  }

  ClientResponseObserver<SaveSnapshotRequest, SaveSnapshotResponse> incoming() {
    return incoming;
  }

  void readHeader() {
    boolean complete = false;
    try {
      SaveSnapshotResponse first = incoming.next();
      if (first == null || !first.hasHeader()) {
        throw call.failed("the node sent no manifest").withStackOfCaller();
      }
      header = first.getHeader();
      complete = true;
    } finally {
      if (!complete) {
        close();
      }
    }
  }

  public long clusterId() {
    return header.getClusterId();
  }

  /** The node that sends the snapshot. */
  public int node() {
    return header.getNode();
  }

  /** When the node took it, by its own clock. */
  public Instant created() {
    return Instant.ofEpochMilli(header.getCreatedMillis());
  }

  /** Describes the snapshot and its parts, in the format that docs/internals/formats.md defines. */
  public Bytes manifest() {
    return Bytes.of(header.getManifest());
  }

  /**
   * The next bytes of the parts; empty at the end.
   *
   * @throws TimedOutException if the node sends nothing for 30 seconds
   * @throws RefusedException if the call fails; what was read so far is then of no use
   */
  public Optional<ByteBuffer> next() {
    SaveSnapshotResponse message = incoming.next();
    return message == null
        ? Optional.empty()
        : Optional.of(message.getChunk().asReadOnlyByteBuffer());
  }

  @Override
  public void close() {
    incoming.cancel();
  }

  /** The messages, which the reader requests one by one. */
  private final class Incoming
      implements ClientResponseObserver<SaveSnapshotRequest, SaveSnapshotResponse> {
    /** A message, or the end: with a failure, or without one. */
    private record Event(@Nullable SaveSnapshotResponse message, @Nullable Throwable failure) {}

    private final ArrayBlockingQueue<Event> events = new ArrayBlockingQueue<>(WINDOW + 2);
    private @Nullable ClientCallStreamObserver<SaveSnapshotRequest> stream;

    @Override
    public void beforeStart(ClientCallStreamObserver<SaveSnapshotRequest> started) {
      stream = started;
      started.disableAutoRequestWithInitial(WINDOW);
    }

    @Override
    public void onNext(SaveSnapshotResponse message) {
      events.add(new Event(message, null));
    }

    @Override
    public void onError(Throwable failure) {
      events.add(new Event(null, failure));
    }

    @Override
    public void onCompleted() {
      events.add(new Event(null, null));
    }

    /** Null at the end. */
    @Nullable SaveSnapshotResponse next() {
      Event event = await();
      if (event.message() == null) {
        events.add(event); // Later calls get the end again.
      }
      if (event.failure() != null) {
        throw call.failed(event.failure()).withStackOfCaller();
      }
      if (event.message() != null && stream != null) {
        stream.request(1);
      }
      return event.message();
    }

    private Event await() {
      try {
        Event event = events.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
        if (event == null) {
          throw call.timedOut("the node sent nothing for " + PATIENCE_SECONDS + " s")
              .withStackOfCaller();
        }
        return event;
      } catch (InterruptedException interrupt) {
        Thread.currentThread().interrupt();
        throw call.interrupted(interrupt).withStackOfCaller();
      }
    }

    void cancel() {
      if (stream != null) {
        stream.cancel("closed by the reader", null);
      }
    }
  }
}
