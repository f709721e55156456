package dev.palisade.sim.life;

import dev.palisade.client.internal.engine.OperationStream;
import dev.palisade.client.internal.engine.Streams;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.StatusResponse;
import java.util.function.BooleanSupplier;

/**
 * The connections of a {@link ClientProcess}. They acknowledge answers by its habit, and bring no
 * more news once it is gone.
 */
record ProcessStreams(Streams real, Acknowledging habit, BooleanSupplier isGone)
    implements Streams {
  @Override
  public OperationStream create(String endpoint) {
    return new Rewritten(real.create(endpoint), habit);
  }

  @Override
  public void askStatus(String endpoint, long timeoutMillis, StatusListener listener) {
    real.askStatus(
        endpoint,
        timeoutMillis,
        new StatusListener() {
          @Override
          public void answered(StatusResponse status) {
            if (!isGone.getAsBoolean()) {
              listener.answered(status);
            }
          }

          @Override
          public void failed(String reason) {
            if (!isGone.getAsBoolean()) {
              listener.failed(reason);
            }
          }
        });
  }

  @Override
  public void dropConnection(String endpoint) {
    real.dropConnection(endpoint);
  }

  private record Rewritten(OperationStream real, Acknowledging habit) implements OperationStream {
    @Override
    public void start(Listener listener) {
      real.start(listener);
    }

    @Override
    public boolean isReady() {
      return real.isReady();
    }

    @Override
    public void send(OperationBatch batch) {
      OperationBatch.Builder sent = batch.toBuilder().clearOperations();
      batch.getOperationsList().forEach(each -> sent.addOperations(habit.rewrite(each)));
      real.send(sent.build());
    }

    @Override
    public void halfClose() {
      real.halfClose();
    }

    @Override
    public void cancel(String reason) {
      real.cancel(reason);
    }
  }
}
