package dev.palisade.cli.compare;

import dev.palisade.cli.bench.Workload;
import dev.palisade.cli.rig.PlainCall;
import dev.palisade.cli.rig.PlainNodes;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Calls of the {@link EchoServer}. */
final class EchoWorkload implements Workload {
  private static final long DEADLINE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final PlainNodes server;

  EchoWorkload(String endpoint) {
    server = new PlainNodes(List.of(endpoint), false);
  }

  @Override
  public CompletionStage<?> put(byte[] key, byte[] value) {
    byte[] message = Arrays.copyOf(key, key.length + value.length);
    System.arraycopy(value, 0, message, key.length, value.length);
    return call(message);
  }

  @Override
  public CompletionStage<?> get(byte[] key) {
    return call(key);
  }

  private CompletionStage<?> call(byte[] message) {
    return server.callInTurn(
        PlainCall.of(EchoServer.CALL, message, Function.identity()), DEADLINE_NANOS);
  }

  @Override
  public void close() {
    server.close();
  }
}
