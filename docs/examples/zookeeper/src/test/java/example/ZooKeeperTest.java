package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.palisade.harness.client.ClientFactory;
import dev.palisade.harness.client.Target;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.SystemUnderTest;
import dev.palisade.harness.net.NetKind;
import dev.palisade.harness.run.ChaosOptions;
import dev.palisade.harness.run.ChaosRun;
import dev.palisade.harness.workload.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Test;

/** Three real servers under partitions. Each client stays with one of them. */
class ZooKeeperTest implements Target {
  @Test
  void writesAndCompareAndSetAreLinearizable() throws Exception {
    assertEquals("verified", verdictOf(new Registers("writes", "The leader orders them.", 0)));
  }

  /** A short run can miss every stale read, above all on a busy machine. */
  @Test
  void localReadsAreNot() throws Exception {
    String verdict = "";
    for (int run = 0; run < 5 && !verdict.equals("violation"); run++) {
      verdict = verdictOf(new Registers("reads", "Any server answers them.", 3));
    }
    assertEquals("violation", verdict);
  }

  private String verdictOf(Workload workload) throws Exception {
    ChaosOptions options =
        ChaosOptions.of(3, NetKind.PROXY, Path.of("target/store"))
            .nemesis("partition")
            .duration(Duration.ofSeconds(20));
    try (ChaosRun run = ChaosRun.prepare(this, List.of(workload), options)) {
      String verdict = run.run().text("verdict", "");
      System.out.println(verdict + ": " + run.directory().path().resolve("report.html"));
      return verdict;
    }
  }

  @Override
  public SystemUnderTest system() {
    return new ZooKeeperServers();
  }

  @Override
  public Optional<ClientFactory> clients(String workload, Cluster cluster) {
    return Optional.of(
        worker -> {
          String server = cluster.clientAddress(1 + worker % cluster.nodes().size()).toString();
          return new ZooKeeperClient(new ZooKeeper(server, 4_000, _ -> {}));
        });
  }
}
