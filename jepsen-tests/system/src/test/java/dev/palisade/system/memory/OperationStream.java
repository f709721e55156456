package dev.palisade.system.memory;

import dev.palisade.proto.kv.KvGrpc;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.ResultBatch;
import io.grpc.Channel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** A stream of the native API, without a client's limits. */
final class OperationStream implements ClientResponseObserver<OperationBatch, ResultBatch> {
  private static final int BATCH = 250;
  private static final Result END = Result.getDefaultInstance();

  /** A full table counts as overload too, and stays full. */
  private static final int ATTEMPTS = 5;

  private final BlockingQueue<Result> results = new LinkedBlockingQueue<>();
  private final boolean reads;
  private volatile @Nullable Throwable failure;
  private final StreamObserver<OperationBatch> requests;

  OperationStream(Channel channel, boolean reads) {
    this.reads = reads;
    requests = KvGrpc.newStub(channel).execute(this);
  }

  /** Sends the operations with these numbers, and does not wait. */
  void send(int from, int toExclusive, IntFunction<Operation.Builder> operations) {
    OperationBatch.Builder batch = OperationBatch.newBuilder();
    for (int i = from; i < toExclusive; i++) {
      batch.addOperations(operations.apply(i).setId(i + 1).setTimeoutMillis(600_000));
    }
    requests.onNext(batch.build());
  }

  /** Runs so many operations, and repeats those that a busy node sheds. */
  List<Result> run(int count, IntFunction<Operation.Builder> operations)
      throws InterruptedException {
    int[] attempts = new int[count];
    List<Result> all = new ArrayList<>();
    while (all.size() < count) {
      int to = Math.min(count, all.size() + BATCH);
      send(all.size(), to, operations);
      while (all.size() < to) {
        Result result = next();
        if (result.getError().hasOverloaded() && ++attempts[(int) result.getId() - 1] < ATTEMPTS) {
          send((int) result.getId() - 1, (int) result.getId(), operations);
        } else {
          all.add(result);
        }
      }
    }
    return all;
  }

  Result next() throws InterruptedException {
    Result next = Objects.requireNonNull(results.poll(1, TimeUnit.MINUTES), "no result");
    if (next.equals(END)) {
      throw new AssertionError("the stream has ended", failure);
    }
    return next;
  }

  @Override
  public void beforeStart(ClientCallStreamObserver<OperationBatch> call) {
    if (!reads) {
      call.disableAutoRequestWithInitial(0);
    }
  }

  @Override
  public void onNext(ResultBatch batch) {
    results.addAll(batch.getResultsList());
  }

  @Override
  public void onError(Throwable error) {
    failure = error;
    results.add(END);
  }

  @Override
  public void onCompleted() {
    results.add(END);
  }
}
