package dev.palisade.kv.server.service;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.palisade.kv.edge.wire.WireErrors;
import dev.palisade.kv.server.observe.DebugReport;
import dev.palisade.kv.server.port.ClientLoop;
import dev.palisade.kv.server.port.EdgeTimer;
import dev.palisade.kv.server.port.ErrorStatus;
import dev.palisade.proto.kv.CollectResponse;
import dev.palisade.proto.kv.Error;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Job.Stop;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.jobs.Worker;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Sends the files of a debug bundle, as fast as the caller reads them. Serves one caller at a time,
 * and nobody for some seconds afterwards; collects at low priority. So a caller that asks all the
 * time costs little. Thread-safe.
 */
final class DebugFilesCall {
  private static final Job JOB =
      Job.parallel("debug-files", REPORT).atLowPriority().atStop(Stop.finish(0));

  private static final int PIECE_BYTES = 256 << 10;
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long PATIENCE_SECONDS = 60;

  private final int node;
  private final DebugReport report;
  private final Worker timer;
  private final Worker collector;
  private final ClientLoop clients;
  private final AtomicReference<@Nullable Sending> current = new AtomicReference<>();
  private volatile long notBeforeNanos = System.nanoTime();

  DebugFilesCall(int node, DebugReport report, Jobs jobs, ClientLoop clients) {
    this.node = node;
    this.report = report;
    timer = jobs.start(EdgeTimer.CALL_TIMERS);
    collector = jobs.start(JOB);
    this.clients = clients;
  }

  /** Must be called before the call's method returns. */
  void serve(ServerCallStreamObserver<CollectResponse> caller) {
    Sending sending = new Sending(caller);
    if (System.nanoTime() - notBeforeNanos < 0 || !current.compareAndSet(null, sending)) {
      caller.onError(
          ErrorStatus.of(
              WireErrors.overloaded(
                  "this node is collecting files for another call, or just did")));
      return;
    }
    caller.setOnReadyHandler(() -> clients.run(sending::send));
    caller.setOnCancelHandler(() -> clients.run(sending::end));
    timer.schedule(() -> clients.run(sending::giveUp), PATIENCE_SECONDS, TimeUnit.SECONDS);
    collector.execute(sending::collect);
  }

  /** One call; everything but its start happens on the thread that serves clients. */
  private final class Sending {
    private final ServerCallStreamObserver<CollectResponse> caller;
    private final ArrayDeque<CollectResponse.Builder> pieces = new ArrayDeque<>();
    private boolean isCollected;
    private boolean isOver;

    Sending(ServerCallStreamObserver<CollectResponse> caller) {
      this.caller = caller;
    }

    /** Runs on a thread of its own. */
    void collect() {
      Map<String, byte[]> files = Map.of();
      try {
        files = report.files();
      } finally {
        Map<String, byte[]> all = files;
        clients.run(() -> collected(all));
      }
    }

    private void collected(Map<String, byte[]> files) {
      isCollected = true;
      if (isOver) {
        release();
      } else {
        files.forEach(this::cut);
        send();
      }
    }

    private void cut(String name, byte[] content) {
      ByteString all = UnsafeByteOperations.unsafeWrap(content);
      int at = 0;
      do {
        int end = Math.min(all.size(), at + PIECE_BYTES);
        pieces.add(
            CollectResponse.newBuilder()
                .setNode(node)
                .setFile(name)
                .setContent(all.substring(at, end)));
        at = end;
      } while (at < all.size());
    }

    void send() {
      while (!isOver && caller.isReady() && !pieces.isEmpty()) {
        caller.onNext(pieces.remove().setAtMillis(System.currentTimeMillis()).build());
      }
      if (!isOver && isCollected && pieces.isEmpty()) {
        end();
        caller.onCompleted();
      }
    }

    void giveUp() {
      if (!isOver) {
        end();
        caller.onError(
            ErrorStatus.of(
                WireErrors.deadline(
                    "the files were not read within %d s".formatted(PATIENCE_SECONDS),
                    Error.Outcome.REFUSED)));
      }
    }

    void end() {
      if (!isOver) {
        isOver = true;
        pieces.clear();
        if (isCollected) {
          release();
        }
      }
    }

    /**
     * Admits the next caller after a pause. Call it only once the files are collected, because a
     * caller that leaves early must not start more threads.
     */
    private void release() {
      notBeforeNanos = System.nanoTime() + PAUSE_NANOS;
      current.set(null);
    }
  }
}
