package dev.palisade.compatibility.upgrade;

import static dev.palisade.compatibility.upgrade.MixedCluster.TODAY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.palisade.client.FenceToken;
import dev.palisade.client.InvalidRequestException;
import dev.palisade.client.KeyRange;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.RangeQuery;
import dev.palisade.client.Txn;
import dev.palisade.client.TxnStep;
import dev.palisade.client.WriteOptions;
import dev.palisade.harness.net.ReplyLosingRelay;
import dev.palisade.internal.processes.JavaProgram;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The client of one version works with the server of another. It runs in its own process with only
 * the jars of its version, and loses replies, so that it must send mutations again.
 */
@Tag("slow")
@Timeout(3_600) // The first run builds the release.
class ClientsOfReleasesIT {
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final int ONE_LOST_IN = 12;

  @Test
  void theClientOfAReleaseWorksWithTodaysServer() throws Exception {
    run(Release.newest().home(), TODAY);
  }

  @Test
  void todaysClientWorksWithTheServerOfARelease() throws Exception {
    run(TODAY, Release.newest().home());
  }

  @Test
  void theServerOfAReleaseIgnoresNothingThatItDoesNotKnow() throws Exception {
    try (MixedCluster cluster = new MixedCluster(1);
        PalisadeClient client = cluster.client().build()) {
      cluster.startAll(Release.newest().home());
      client.put("k/b", "first");
      client.put("k/a", "second");
      int level = client.status(cluster.endpoint(1)).supportedFeatureLevel();
      await()
          .atMost(PATIENCE)
          .until(() -> client.status(cluster.endpoint(1)).featureLevel() == level);
      FenceToken token = client.fences().grant("f", "holder");
      KeyRange keys = KeyRange.prefix("k/");
      RangeQuery byValue = RangeQuery.over(keys).sortedBy(RangeQuery.SortBy.VALUE);

      assertAllHold(
          () -> client.put("k/b", "", WriteOptions.none().keepingValue()).revision() > 0,
          () -> client.range(byValue).kvs().getFirst().value().asText().equals("first"),
          () -> !client.txn().ifEmpty(keys).thenDelete(keys).commit().succeeded(),
          () -> client.txn().ifLease(keys, Txn.Operator.EQUAL, 0).commit().succeeded(),
          () -> client.txn().thenRange(byValue).asRead().commit().succeeded(),
          () -> client.txn().ifLive(token).then(TxnStep.nested(client.txn())).commit().succeeded());
      // Import and rewind try their writes out like this.
      Txn trial =
          client
              .txn()
              .then(TxnStep.range(RangeQuery.over(keys).countOnly(), Long.MAX_VALUE))
              .thenDelete(keys);
      assertThatThrownBy(trial::commit).isInstanceOf(InvalidRequestException.class);
      long lease = client.leases().grantUnrenewed(PATIENCE);
      assertAllHold(
          () -> client.leases().revokeFenced(lease, List.of(token)),
          () -> client.txn().ifFree("other").commit().succeeded(),
          () -> client.txn().then(TxnStep.checkFence("f")).commit().succeeded(),
          () -> client.txn().then(TxnStep.releaseFence(token)).commit().succeeded(),
          () -> client.txn().then(TxnStep.grantFence("f", "next")).commit().succeeded());

      assertThat(client.get("k/b").text()).contains("first");
    }
  }

  private static void assertAllHold(BooleanSupplier... calls) {
    assertThat(calls).allMatch(BooleanSupplier::getAsBoolean);
  }

  /** The launcher compiles the source of the program against the jars of the client. */
  private static void run(Path client, Path server) throws Exception {
    try (MixedCluster cluster = new MixedCluster(1);
        ReplyLosingRelay relay = ReplyLosingRelay.open(ONE_LOST_IN, new SplittableRandom(1))) {
      cluster.startAll(server);
      Subprocess.succeed(
          new ProcessBuilder(
              JavaProgram.java(),
              "-Xmx256m",
              "-XX:TieredStopAtLevel=1",
              "-cp",
              client.resolve("lib") + "/*",
              "src/test/java/" + ClientProgram.class.getName().replace('.', '/') + ".java",
              cluster.endpoint(1),
              relay.address().toString()),
          PATIENCE);
      assertThat(relay.lost()).as("lost replies").isPositive();
    }
  }
}
