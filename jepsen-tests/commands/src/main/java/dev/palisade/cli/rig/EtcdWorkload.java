package dev.palisade.cli.rig;

import com.google.protobuf.UnsafeByteOperations;
import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.bench.Workload;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * One unary call to etcd for each operation, over each connection in turn, as etcd's own client
 * does it.
 */
public final class EtcdWorkload implements Workload {
  /** One connection alone would be served by one goroutine of etcd. */
  private static final int CONNECTIONS_TO_LEADER = 4;

  private static final EtcdProtocol ETCD = new EtcdProtocol();

  private final PlainNodes nodes;
  private final long timeoutNanos;

  EtcdWorkload(List<String> endpoints, Duration timeout) {
    nodes = new PlainNodes(endpoints, false);
    timeoutNanos = timeout.toNanos();
  }

  /**
   * Finds the leader and calls that node from then on.
   *
   * @throws CommandFailed if there is no leader
   */
  public static EtcdWorkload ofLeader(List<String> endpoints, Duration timeout) {
    for (String endpoint : endpoints) {
      try (PlainNodes node = new PlainNodes(List.of(endpoint), false)) {
        if (node.call(ETCD.leads(), timeout.toNanos()).exceptionally(_ -> false).join()) {
          return new EtcdWorkload(Collections.nCopies(CONNECTIONS_TO_LEADER, endpoint), timeout);
        }
      }
    }
    throw new CommandFailed(ExitCode.NO_QUORUM, "no leader among " + endpoints);
  }

  @Override
  public CompletionStage<?> put(byte[] key, byte[] value) {
    return nodes.callInTurn(
        ETCD.put(UnsafeByteOperations.unsafeWrap(key), UnsafeByteOperations.unsafeWrap(value)),
        timeoutNanos);
  }

  @Override
  public CompletionStage<?> get(byte[] key) {
    return nodes.callInTurn(ETCD.get(UnsafeByteOperations.unsafeWrap(key)), timeoutNanos);
  }

  @Override
  public void close() {
    nodes.close();
  }
}
