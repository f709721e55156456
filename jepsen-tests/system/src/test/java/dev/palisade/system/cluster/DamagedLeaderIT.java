package dev.palisade.system.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.cli.demo.Replicas;
import dev.palisade.cli.local.LocalCluster;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.Txn;
import dev.palisade.system.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The leader of three nodes cannot read the block with the newest version of a key. */
@Tag("long")
class DamagedLeaderIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String REPAIR = "dropping the damaged state";

  @Test
  void createIfAbsentDoesNotReplaceTheKeyAndTheNodeIsRepaired() throws Exception {
    try (ProcessCluster temporary = ProcessCluster.create(3)) {
      // Nothing but the transaction may find the damage, or depose the damaged leader.
      temporary.keepLeader("canary-seconds=0", "compare-states-seconds=0");
      LocalCluster cluster = temporary.start().cluster();
      List<String> endpoints = cluster.file().clientEndpoints();
      try (PalisadeClient client =
          PalisadeClient.builder().endpoints(endpoints).timeout(PATIENCE).build()) {
        fill(client);
        awaitEqual(endpoints);
        cluster.stop(1);
        String key = damageAKey(cluster.folder().resolve("node-1/data/state/db-1"));
        cluster.start(1);
        await("the damaged node leads")
            .atMost(PATIENCE)
            .ignoreExceptions()
            .until(() -> handOverToTheFirst(client, endpoints));
        assertThat(Files.readString(cluster.logFile(1))).doesNotContain(REPAIR);

        assertThat(client.txn().ifAbsent(key).thenPut(key, "second").commit().succeeded())
            .isFalse();

        assertThat(client.get(key).text()).contains("first");
        awaitEqual(endpoints);
        assertThat(Files.readString(cluster.logFile(1))).contains(REPAIR);
      }
    }
  }

  private static void fill(PalisadeClient client) {
    for (int first = 0; first < 2_000; first += 100) {
      Txn puts = client.txn();
      for (int i = first; i < first + 100; i++) {
        puts = puts.thenPut("owner/%05d".formatted(i), "first");
      }
      puts.commit();
    }
  }

  /** Flips a bit in the middle of the table of latest versions; returns a key of that block. */
  private static String damageAKey(Path database) throws IOException {
    Pattern row = Pattern.compile("\2(owner/010\\d\\d)");
    try (Stream<Path> files = Files.list(database)) {
      for (Path table : files.filter(file -> file.toString().endsWith(".sst")).toList()) {
        byte[] bytes = Files.readAllBytes(table);
        List<MatchResult> rows = row.matcher(new String(bytes, ISO_8859_1)).results().toList();
        if (!rows.isEmpty()) {
          bytes[rows.getFirst().end() + 12] ^= 1;
          Files.write(table, bytes);
          return rows.getFirst().group(1);
        }
      }
    }
    throw new AssertionError("no table in " + database + " has the keys");
  }

  private static boolean handOverToTheFirst(PalisadeClient client, List<String> endpoints) {
    int leader = client.status(endpoints.getFirst()).leader();
    if (leader != 1) {
      client.nodes().transferLeadership(endpoints.get(leader - 1), 1);
    }
    return leader == 1;
  }

  private static void awaitEqual(List<String> endpoints) {
    await("equal states")
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(() -> Replicas.compare(endpoints).agree());
  }
}
