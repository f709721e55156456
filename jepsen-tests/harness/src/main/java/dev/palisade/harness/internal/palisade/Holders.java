package dev.palisade.harness.internal.palisade;

import dev.palisade.client.PalisadeClient;
import dev.palisade.harness.client.Client;
import dev.palisade.harness.client.ClientFactory;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.internal.processes.JavaProgram;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The holders' processes of one run, one for each worker that ever holds a fence. A process
 * continues when its worker gets a new client: a holder that was paused keeps its token, whatever
 * the outcome of its last write. The cluster ends the processes. Thread-safe.
 */
final class Holders implements ClientFactory {
  /** How a holder gets its tokens. */
  enum Hold {
    /** It takes the fence from the current holder. */
    FENCE,
    /** It waits for a lock until the lease of the current holder ends. */
    LOCK;

    FencedRegisterClient client(PalisadeClient client, int worker) {
      return switch (this) {
        case FENCE -> new FencedRegisterClient(client, worker);
        case LOCK -> new FencedRegisterClient(client, new LeasedLocks(client), worker);
      };
    }
  }

  private final Cluster cluster;
  private final List<String> endpoints;
  private final Hold hold;
  private final Map<Integer, HolderProcess> processes = new ConcurrentHashMap<>();

  Holders(Cluster cluster, List<String> endpoints, Hold hold) {
    this.cluster = cluster;
    this.endpoints = endpoints;
    this.hold = hold;
  }

  @Override
  public Client open(int worker) {
    return new PausedHolderClient(
        this,
        worker,
        new FencedRegisterClient(
            PalisadeClients.open(endpoints, cluster.clientTls(), _ -> {}), worker));
  }

  /** The process of a worker; starts it if it is not running. */
  HolderProcess of(int worker) {
    return processes.compute(
        worker,
        (_, present) -> present != null && present.isAlive() ? present : start("holder-" + worker));
  }

  /** The process of a worker, if it ever had one. */
  Optional<HolderProcess> present(int worker) {
    return Optional.ofNullable(processes.get(worker));
  }

  private HolderProcess start(String name) {
    Path log = cluster.plan(1).directory().resolveSibling(name + ".log");
    // In a process list, the log shows to which run the holder belongs.
    List<String> arguments =
        new ArrayList<>(
            List.of(
                name.substring(name.indexOf('-') + 1),
                String.join(",", endpoints),
                hold.name(),
                log.toString()));
    if (cluster.clientTls().folder() instanceof Path certificate) {
      arguments.add(certificate.toString());
    }
    List<String> line = JavaProgram.line(HolderProgram.class, 64, arguments);
    return new HolderProcess(cluster.startClient(name, line, log), isOneClockForAll());
  }

  /** On Linux {@link System#nanoTime} is the monotonic clock of the machine. */
  static boolean isOneClockForAll() {
    return System.getProperty("os.name", "").toLowerCase(Locale.ROOT).contains("linux");
  }
}
