package dev.palisade.kv.server.observe;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import com.google.protobuf.ByteString;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.admin.HealthCheck;
import dev.palisade.kv.edge.ClientCall;
import dev.palisade.kv.edge.Edge;
import dev.palisade.kv.server.port.ClientConnection;
import dev.palisade.kv.server.port.ClientLoop;
import dev.palisade.proto.kv.Compare;
import dev.palisade.proto.kv.Consistency;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnPut;
import dev.palisade.proto.kv.TxnRequest;
import dev.palisade.raft.DurationCounts;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.replica.health.HealthMonitor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Checks this node through the path that clients take: a write that a majority syncs and the state
 * machine applies, and a linearizable read. The write is a transaction whose condition never holds,
 * so it costs a log entry, but no revision, and no watch sees it. A follower is asked for its own
 * state instead, since it only forwards writes. The failure detectors learn whether it got an
 * answer. Runs at fixed times, and when somebody asks and its last result is older than a second.
 * Thread-safe.
 */
public final class Canary {
  public static final Job JOB = Job.periodic("canary", 1_000, REPORT);

  private static final ByteString KEY = ByteString.copyFromUtf8("palisade/canary");
  private static final int TIMEOUT_MILLIS = 2_000;
  private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final String NAME = "canary";

  private final Edge edge;
  private final ClientLoop clients;
  private final DurationCounts times;
  private @Nullable HealthCheck last;
  private long lastNanos;

  /** Whether the last check got an answer; a refusal is one. */
  private boolean wasAnswered;

  /**
   * @param times records how long each write with its read took
   */
  public Canary(Edge edge, ClientLoop clients, DurationCounts times) {
    this.clients = clients;
    this.edge = edge;
    this.times = times;
  }

  /**
   * Runs a check, and tells the detectors whether it got an answer. A refusal counts as one:
   * another leader would be just as overloaded, or just as full.
   */
  public synchronized HealthCheck checkFor(HealthMonitor monitor) {
    if (last != null && !wasAnswered && monitor.writesSlowly()) {
      return last; // Another one would keep the disks busy, and a put would wait for two syncs.
    }
    HealthCheck now = refresh();
    if (wasAnswered) {
      monitor.canaryAnswered();
    } else {
      monitor.canaryTimedOut();
    }
    return now;
  }

  /** The result of the last check, or of a new one if that is older than a second. */
  public synchronized HealthCheck check() {
    HealthCheck known = last;
    return known == null || System.nanoTime() - lastNanos > VALID_NANOS ? refresh() : known;
  }

  /** Runs a check that counts for nothing, only so that its code gets compiled. */
  public boolean practise() {
    return ask(Operation.newBuilder().setTxn(write())) != null
        && ask(read(Consistency.LINEARIZABLE)) != null;
  }

  private HealthCheck refresh() {
    HealthCheck now = run();
    // A client that left says nothing about this node.
    if (!Thread.currentThread().isInterrupted()) {
      last = now;
      lastNanos = System.nanoTime();
    }
    return now;
  }

  private HealthCheck run() {
    long began = System.nanoTime();
    Result written = ask(Operation.newBuilder().setTxn(write()));
    if (written != null && written.getError().getCode() == ErrorCode.NOT_LEADER) {
      Result read = ask(read(Consistency.STALE));
      return result("a read of this follower's state took", began, read);
    }
    if (written == null || written.hasError()) {
      return result("a write took", began, written);
    }
    HealthCheck check =
        result("a write and a linearizable read took", began, ask(read(Consistency.LINEARIZABLE)));
    if (check.passed()) {
      times.record(System.nanoTime() - began);
    }
    return check;
  }

  private static TxnRequest write() {
    return TxnRequest.newBuilder()
        .addCompares(
            Compare.newBuilder()
                .setKey(KEY)
                .setTarget(Compare.Target.VERSION)
                .setOperator(Compare.Operator.GREATER)
                .setNumber(Long.MAX_VALUE))
        .addSuccess(TxnOperation.newBuilder().setPut(TxnPut.newBuilder().setKey(KEY)))
        .build();
  }

  private static Operation.Builder read(Consistency consistency) {
    return Operation.newBuilder()
        .setGet(GetRequest.newBuilder().setKey(KEY).setConsistency(consistency));
  }

  private HealthCheck result(String what, long beganNanos, @Nullable Result result) {
    wasAnswered = result != null && result.getError().getCode() != ErrorCode.DEADLINE;
    double millis = (System.nanoTime() - beganNanos) / 1e6;
    if (result == null) {
      return new HealthCheck(NAME, false, "no answer within %,d ms".formatted(TIMEOUT_MILLIS));
    }
    return result.hasError()
        ? new HealthCheck(
            NAME,
            false,
            "failed after %.1f ms: ".formatted(millis) + result.getError().getMessage())
        : new HealthCheck(NAME, true, "%s %.1f ms".formatted(what, millis));
  }

  /** The result of an operation; null if there was none in time. */
  private @Nullable Result ask(Operation.Builder operation) {
    CompletableFuture<Result> answer = new CompletableFuture<>();
    ClientCall call =
        edge.call(new ClientConnection(null, System.nanoTime()), Proof.WITHIN, answer::complete);
    try {
      Operation built = operation.setTimeoutMillis(TIMEOUT_MILLIS).build();
      // Only this thread may use the queues of the edge.
      clients.run(() -> call.runUncounted(built));
      return answer.get(TIMEOUT_MILLIS + 500, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return null;
    } catch (ExecutionException | TimeoutException e) {
      return null;
    } finally {
      clients.run(call::over);
    }
  }
}
