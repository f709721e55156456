package dev.palisade.system.differential;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.harness.internal.programs.Programs;
import dev.palisade.system.ProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random requests get the same answers, errors and events from a follower as from etcd, apart from
 * the {@link KnownDifferences}.
 *
 * <p>{@code -Dpalisade.seeds=100 -Dpalisade.firstSeed=1 -Dpalisade.requests=1000} choose the
 * requests. {@code -Dpalisade.compare=HOST:PORT,HOST:PORT} names a running etcd and another store
 * instead of starting them; the test deletes all their keys, leases and history.
 */
@Timeout(7_200)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@EnabledIf(value = "hasEtcd", disabledReason = "etcd is not installed")
class SameAsEtcdIT {
  private static final boolean IS_FULL = Boolean.getBoolean("tests.full");
  private static final int SEEDS = Integer.getInteger("palisade.seeds", 1);
  private static final long FIRST_SEED = Long.getLong("palisade.firstSeed", 1);
  private static final int REQUESTS =
      Integer.getInteger("palisade.requests", IS_FULL ? 1_000 : 500);
  private static final int MOST_SHOWN = 12;

  private RealEtcd etcd;
  private ProcessCluster palisade;
  private String[] addresses;

  static boolean hasEtcd() {
    return System.getProperty("palisade.compare") != null || Programs.find("etcd").isPresent();
  }

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    String running = System.getProperty("palisade.compare");
    if (running != null) {
      addresses = running.split(",", -1);
      assertThat(addresses).as("the two addresses of palisade.compare").hasSize(2);
      return;
    }
    etcd = new RealEtcd(folder);
    palisade = ProcessCluster.create(IS_FULL ? 3 : 2);
    palisade.keepLeader();
    palisade.start();
    int leader = palisade.awaitLeader();
    String follower =
        palisade.cluster().file().node(leader == 1 ? 2 : 1).etcdEndpoint().orElseThrow();
    addresses = new String[] {etcd.address(), follower};
  }

  @AfterAll
  void stop() {
    if (palisade != null) {
      palisade.close();
    }
    if (etcd != null) {
      etcd.close();
    }
  }

  @Test
  void overGrpc() throws IOException {
    compare(GrpcEndpoint::new, 500);
  }

  @Test
  void overJson() throws IOException {
    compare(JsonEndpoint::new, IS_FULL ? 500 : 100); // A wide revision still has fragments.
  }

  private void compare(Function<String, Endpoint> protocol, int wideValueBytes) throws IOException {
    try (Endpoint expected = protocol.apply(addresses[0]);
        Endpoint actual = protocol.apply(addresses[1])) {
      Comparison comparison = new Comparison(expected, actual);
      Differences found = comparison.differences();
      comparison.run(0, 200); // Only the first seed meets stores that were never compacted.
      for (long seed = FIRST_SEED;
          seed < FIRST_SEED + SEEDS && found.count() < MOST_SHOWN;
          seed++) {
        comparison.run(seed, REQUESTS);
      }
      assertThat(found.count())
          .withFailMessage(
              "%d differences; repeat a seed with -Dpalisade.firstSeed=N -Dpalisade.seeds=1%s",
              found.count(), String.join("", found.shortest(MOST_SHOWN)))
          .isZero();
      comparison.reset();
      new WideRequests(expected, actual, wideValueBytes).run();
      System.out.println("no difference in " + found.compared());
    }
  }
}
