package dev.palisade.sim.client;

import dev.palisade.client.internal.engine.OperationStream;
import dev.palisade.client.internal.engine.Streams;
import dev.palisade.proto.kv.OperationBatch;
import dev.palisade.proto.kv.ResultBatch;
import dev.palisade.proto.kv.StatusResponse;

/** Streams of a client whose process may be paused. Their events reach it when it continues. */
record PausedStreams(Streams streams, ClientMachine machine) implements Streams {
  @Override
  public OperationStream create(String endpoint) {
    return new PausedStream(streams.create(endpoint), machine);
  }

  @Override
  public void askStatus(String endpoint, long timeoutMillis, StatusListener listener) {
    streams.askStatus(
        endpoint,
        timeoutMillis,
        new StatusListener() {
          @Override
          public void answered(StatusResponse status) {
            machine.run(() -> listener.answered(status));
          }

          @Override
          public void failed(String reason) {
            machine.run(() -> listener.failed(reason));
          }
        });
  }

  @Override
  public void dropConnection(String endpoint) {
    streams.dropConnection(endpoint);
  }

  private static final class PausedStream implements OperationStream {
    private final OperationStream stream;
    private final ClientMachine machine;
    private boolean isCancelled;

    PausedStream(OperationStream stream, ClientMachine machine) {
      this.stream = stream;
      this.machine = machine;
    }

    private void run(Runnable event) {
      machine.run(
          () -> {
            if (!isCancelled) {
              event.run();
            }
          });
    }

    @Override
    public void start(Listener listener) {
      stream.start(
          new Listener() {
            @Override
            public void ready() {
              run(listener::ready);
            }

            @Override
            public void received(ResultBatch results) {
              run(() -> listener.received(results));
            }

            @Override
            public void ended(String reason) {
              run(() -> listener.ended(reason));
            }
          });
    }

    @Override
    public boolean isReady() {
      return stream.isReady();
    }

    @Override
    public void send(OperationBatch batch) {
      stream.send(batch);
    }

    @Override
    public void halfClose() {
      stream.halfClose();
    }

    @Override
    public void cancel(String reason) {
      isCancelled = true;
      stream.cancel(reason);
    }
  }
}
