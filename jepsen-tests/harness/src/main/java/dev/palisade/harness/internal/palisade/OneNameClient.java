package dev.palisade.harness.internal.palisade;

import dev.palisade.client.AcquireOptions;
import dev.palisade.client.PalisadeClient;
import dev.palisade.harness.client.Client;
import dev.palisade.harness.client.Completion;
import dev.palisade.harness.client.Operation;
import dev.palisade.harness.workload.OneNameWorkload;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Takes only native locks, or only etcd locks, and records which. */
final class OneNameClient implements Client {
  private static final Duration TTL = Duration.ofSeconds(2);

  /** Enough for every other worker to have its turn first. */
  private static final Duration WAIT = Duration.ofSeconds(3);

  private final HeldLocksClient locks;
  private final String kind;

  OneNameClient(PalisadeClient client, int worker) {
    kind = OneNameWorkload.KINDS.get(worker % 2);
    AcquireOptions options = AcquireOptions.ttl(TTL).wait(WAIT).holder("worker-" + worker);
    locks = new HeldLocksClient(client, kind.equals("etcd") ? options.etcd() : options);
  }

  @Override
  public Completion invoke(Operation operation) throws InterruptedException {
    Completion completion = locks.invoke(operation);
    Map<String, Object> extra = new HashMap<>(completion.extra());
    extra.put(OneNameWorkload.KIND, kind);
    return new Completion(completion.type(), completion.value(), extra);
  }

  @Override
  public void close() {
    locks.close();
  }
}
