package dev.palisade.cli.load;

import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.bench.Workload;
import dev.palisade.client.Bytes;
import dev.palisade.client.PalisadeClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Operations through the Java client, which batches concurrent ones. */
public final class ClientWorkload implements Workload {
  private final PalisadeClient client;

  /** Connects without TLS when the first operation needs it. */
  public ClientWorkload(List<String> endpoints, Duration timeout) {
    client = Connection.builder(endpoints, timeout, Optional.empty()).build();
  }

  /** Connects with the user's timeout and identity when the first operation needs it. */
  ClientWorkload(GlobalOptions options, List<String> endpoints) {
    client = Connection.builder(options, endpoints).build();
  }

  @Override
  public CompletionStage<?> put(byte[] key, byte[] value) {
    return client.putAsync(Bytes.wrap(key), Bytes.wrap(value));
  }

  @Override
  public CompletionStage<?> get(byte[] key) {
    return client.getAsync(Bytes.wrap(key));
  }

  @Override
  public void close() {
    client.close();
  }
}
