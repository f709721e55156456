package dev.palisade.kv.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.ResultBatch;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/** One client's stream of operations, each with a future. */
public final class OperationStream implements StreamObserver<ResultBatch>, AutoCloseable {
  private final Map<Long, CompletableFuture<Result>> waiting = new ConcurrentHashMap<>();
  private final StreamObserver<OperationBatch> requests;

  public OperationStream(Channel channel) {
    requests = KvGrpc.newStub(channel).execute(this);
  }

  public Result run(Operation.Builder operation) throws Exception {
    CompletableFuture<Result> result = new CompletableFuture<>();
    long id = waiting.size() + 1L;
    waiting.put(id, result);
    requests.onNext(OperationBatch.newBuilder().addOperations(operation.setId(id)).build());
    return result.get(60, TimeUnit.SECONDS);
  }

  /** Like {@link #run}, as a client that finds the leader itself. */
  public Result runOrRedirect(Operation.Builder operation) throws Exception {
    return runAll(List.of(operation), OperationBatch.newBuilder().setRedirect(true)).getFirst();
  }

  /** Sends all in one batch; the results in the same order. */
  public List<Result> runAll(List<Operation.Builder> operations) throws Exception {
    return runAll(operations, OperationBatch.newBuilder());
  }

  /**
   * Returns once each operation has succeeded once, in any order. A busy node sheds a part of a
   * long batch; only that part is sent again.
   */
  public void applyAll(List<Operation.Builder> operations) {
    List<Operation.Builder> left = new ArrayList<>(operations);
    Awaitility.await("room for all operations")
        .atMost(Duration.ofMinutes(2))
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .until(
            () -> {
              Iterator<Result> results = runAll(left).iterator();
              left.removeIf(_ -> !isShed(results.next()));
              return left.isEmpty();
            });
  }

  private static boolean isShed(Result result) {
    if (result.hasError()) {
      assertThat(result.getError().getCode()).as("%s", result).isEqualTo(ErrorCode.OVERLOADED);
    }
    return result.hasError();
  }

  private List<Result> runAll(List<Operation.Builder> operations, OperationBatch.Builder batch)
      throws Exception {
    long first = waiting.size() + 1L;
    for (int i = 0; i < operations.size(); i++) {
      waiting.put(first + i, new CompletableFuture<>());
      batch.addOperations(operations.get(i).setId(first + i));
    }
    requests.onNext(batch.build());
    List<Result> results = new ArrayList<>();
    for (int i = 0; i < operations.size(); i++) {
      results.add(future(first + i).get(60, TimeUnit.SECONDS));
    }
    return results;
  }

  @Override
  public void onNext(ResultBatch batch) {
    batch.getResultsList().forEach(result -> future(result.getId()).complete(result));
  }

  @Override
  public void onError(Throwable error) {
    waiting.values().forEach(result -> result.completeExceptionally(error));
  }

  @Override
  public void onCompleted() {
    onError(new IllegalStateException("the server ended the stream"));
  }

  @Override
  public void close() {
    requests.onCompleted();
  }

  private CompletableFuture<Result> future(long id) {
    CompletableFuture<Result> result = waiting.get(id);
    if (result == null) {
      throw new IllegalStateException("a result for the unknown operation " + id);
    }
    return result;
  }
}
