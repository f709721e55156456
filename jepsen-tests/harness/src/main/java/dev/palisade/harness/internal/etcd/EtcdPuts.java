package dev.palisade.harness.internal.etcd;

import dev.palisade.harness.net.Address;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Sends puts to the nodes of etcd in turn, as etcd's own client does. Thread-safe. */
public final class EtcdPuts implements AutoCloseable {
  private final List<EtcdGateway> nodes;
  private final AtomicInteger next = new AtomicInteger();

  /** Connects when first used; a put fails after the timeout. */
  public EtcdPuts(List<Address> clientAddresses, Duration timeout) {
    nodes = clientAddresses.stream().map(each -> new EtcdGateway(each, timeout)).toList();
  }

  /** Starts a put, which is not repeated if it fails. */
  public CompletableFuture<?> put(String key, String value) {
    EtcdGateway node = nodes.get(Math.floorMod(next.getAndIncrement(), nodes.size()));
    Map<String, String> request =
        Map.of("key", EtcdGateway.base64(key), "value", EtcdGateway.base64(value));
    CompletableFuture<Map<?, ?>> answer = new CompletableFuture<>();
    Thread.startVirtualThread(
        () -> {
          try {
            answer.complete(node.call("kv/put", request));
          } catch (IOException | InterruptedException e) {
            answer.completeExceptionally(e);
          }
        });
    return answer;
  }

  @Override
  public void close() {
    nodes.forEach(EtcdGateway::close);
  }
}
