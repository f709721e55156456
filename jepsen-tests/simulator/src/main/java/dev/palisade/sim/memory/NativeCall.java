package dev.palisade.sim.memory;

import dev.palisade.kv.access.Proof;
import dev.palisade.kv.edge.ClientStream;
import dev.palisade.kv.edge.ResultStream;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.ResultBatch;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.ProcessEdge;
import dev.palisade.sim.world.SimNode;
import dev.palisade.sim.world.World;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One batch of the native API on a connection of its own, without retries. Not thread-safe. */
final class NativeCall implements ResultStream, ProcessEdge.Client {
  private final World world;
  private final Consumer<Boolean> ended;
  private @Nullable ProcessEdge edge;
  private @Nullable ClientStream stream;
  private int unanswered;
  private boolean hasFailed;
  private boolean isReading;
  private boolean isOver;

  /**
   * @param ended runs once, and learns whether all operations have succeeded
   */
  NativeCall(World world, Consumer<Boolean> ended) {
    this.world = world;
    this.ended = ended;
  }

  /**
   * @param readsAfterNanos the client reads nothing for this long
   */
  void send(SimNode node, OperationBatch batch, long timeoutNanos, long readsAfterNanos) {
    unanswered = batch.getOperationsCount();
    world.scheduler().after(timeoutNanos, this::end);
    if (node.edge() instanceof ProcessEdge reached) {
      edge = reached;
      reached.execute(() -> open(reached, batch));
      world.scheduler().after(readsAfterNanos, () -> reached.execute(this::read));
    }
  }

  private void open(ProcessEdge reached, OperationBatch batch) {
    if (!isOver) {
      stream = reached.open(this, Proof.NOTHING, this);
      stream.take(batch);
    }
  }

  private void read() {
    isReading = true;
    if (stream != null && !isOver) {
      stream.ready();
    }
  }

  private void end() {
    if (isOver) {
      return;
    }
    isOver = true;
    if (edge instanceof ProcessEdge reached && stream instanceof ClientStream open) {
      reached.execute(
          () -> {
            open.end();
            reached.closed(this);
          });
    }
    world.scheduler().after(0, () -> ended.accept(unanswered == 0 && !hasFailed));
  }

  @Override
  public @Nullable Object handler() {
    return stream;
  }

  @Override
  public boolean isReady() {
    return isReading;
  }

  @Override
  public void send(ResultBatch results) {
    results.getResultsList().forEach(result -> hasFailed |= result.hasError());
    unanswered -= results.getResultsCount();
    if (unanswered == 0) {
      end();
    }
  }

  @Override
  public void request(int batches) {}

  @Override
  public void complete() {}

  @Override
  public void refuse(String why) {
    throw new Violation(Oracle.INVARIANTS, "a node refuses a message of the client: " + why);
  }

  @Override
  public void processEnded() {
    end();
  }

  @Override
  public void disconnected(String why) {
    end();
  }
}
