package dev.palisade.system.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.palisade.cli.local.LocalCluster;
import dev.palisade.cli.nodes.LocalClusterStart;
import dev.palisade.client.AccessDeniedException;
import dev.palisade.client.KeyRange;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeClientBuilder;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.Role;
import dev.palisade.client.Roles;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.sim.mutant.Mutant;
import dev.palisade.system.ProcessCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Real processes of an older program are replaced one after the other, while clients keep working
 * and roles stay in force.
 */
@EnabledIfSystemProperty(
    named = "palisade.upgrade",
    matches = "processes",
    disabledReason =
        "every build upgrades simulated clusters; run this with -Dpalisade.upgrade=processes")
@Timeout(400)
@Isolated("it chooses the program of all nodes that this process starts")
@Tag("long")
class UpgradeIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final int NEWEST = FeatureLevel.newest();
  private static final int BASELINE = FeatureLevel.BASELINE;

  private static final String REFUSAL =
      "the cluster runs at feature level "
          + NEWEST
          + ", but this program knows only levels up to "
          + BASELINE
          + ": run the"
          + " version that this node ran before, or a newer one";

  /** This program, if it knew only the baseline. */
  private static final Mutant OLDER =
      new Mutant(
          "older-program",
          "Supports the baseline only.",
          1,
          List.of(
              new Mutant.Edit(
                  "dev/palisade/raft/FeatureLevel.java",
                  "  private static final int NEWEST = " + NEWEST + ";",
                  "  private static final int NEWEST = " + BASELINE + ";")));

  @TempDir private Path folder = Path.of("");

  @AfterEach
  void launchTheOriginalAgain() {
    System.setProperty(MutantHome.PROPERTY, MutantHome.original().toString());
  }

  @Test
  void theLevelRisesWithTheLastNodeAndTheOlderProgramRefusesThen() throws Exception {
    Path older = MutantHome.of(OLDER, folder.resolve("older"));
    System.setProperty(MutantHome.PROPERTY, older.toString());
    try (ProcessCluster throwAway = ProcessCluster.create(3);
        ExecutorService threads = Executors.newFixedThreadPool(1)) {
      LocalCluster cluster = throwAway.cluster();
      Files.writeString(
          cluster.folder().resolve("server.properties"), "compare-states-seconds=1\n");
      LocalClusterStart.startAll(cluster);
      LocalClusterStart.awaitLeader(cluster, PATIENCE);
      AtomicBoolean stopping = new AtomicBoolean();
      Tokens tokens = enforceRoles(cluster);
      try (PalisadeClient client = connect(cluster).token(tokens.root()).build();
          PalisadeClient loader = connect(cluster).token(tokens.loader()).build()) {
        Future<Long> load = threads.submit(() -> putUntil(loader, stopping));
        assertThat(levels(client, cluster)).containsOnly(BASELINE);

        System.setProperty(MutantHome.PROPERTY, MutantHome.original().toString());
        for (int node = 1; node <= 3; node++) {
          assertThat(levels(client, cluster)).as("before node %d", node).containsOnly(BASELINE);
          cluster.stop(node);
          cluster.start(node);
          awaitAll(client, cluster);
        }
        await("the level rises")
            .atMost(PATIENCE)
            .until(() -> levels(client, cluster).equals(List.of(NEWEST, NEWEST, NEWEST)));
        await("states are compared")
            .atMost(PATIENCE)
            .until(
                () ->
                    cluster.file().clientEndpoints().stream()
                        .anyMatch(endpoint -> client.status(endpoint).compared().isPresent()));
        stopping.set(true);
        assertThat(load.get()).as("puts, each allowed or denied as its role says").isPositive();

        cluster.stop(1);
        System.setProperty(MutantHome.PROPERTY, older.toString());
        cluster.start(1);
        await("node 1 refuses")
            .atMost(PATIENCE)
            .until(() -> Files.readString(cluster.logFile(1)).contains(REFUSAL));
        assertThat(cluster.awaitEnd(1, PATIENCE.toMillis())).isTrue();
        System.setProperty(MutantHome.PROPERTY, MutantHome.original().toString());
        cluster.start(1);
        awaitAll(client, cluster);
      } finally {
        stopping.set(true);
      }
    }
  }

  private record Tokens(String root, String loader) {}

  private static PalisadeClientBuilder connect(LocalCluster cluster) {
    return PalisadeClient.builder().endpoints(cluster.file().clientEndpoints()).timeout(PATIENCE);
  }

  /** The loader may write under one prefix. */
  private static Tokens enforceRoles(LocalCluster cluster) {
    Tokens tokens;
    try (PalisadeClient anyone = connect(cluster).build()) {
      Roles roles = anyone.roles();
      Optional<KeyRange> keys = Optional.of(KeyRange.prefix("load-"));
      roles.put(new Role("load", List.of(new Role.Rule(List.of("write"), keys, Optional.empty()))));
      roles.putPrincipal("root", List.of("root"));
      roles.putPrincipal("loader", List.of("load"));
      tokens = new Tokens(roles.addToken("root"), roles.addToken("loader"));
    }
    try (PalisadeClient root = connect(cluster).token(tokens.root()).build()) {
      root.roles().enforce(true);
    }
    return tokens;
  }

  private static long putUntil(PalisadeClient client, AtomicBoolean stopping) {
    long done = 0;
    while (!stopping.get()) {
      client.put("load-" + done % 100, "value " + done);
      assertThatThrownBy(() -> client.put("other", "value"))
          .isInstanceOf(AccessDeniedException.class);
      done++;
    }
    return done;
  }

  private static List<Integer> levels(PalisadeClient client, LocalCluster cluster) {
    return cluster.file().clientEndpoints().stream()
        .map(endpoint -> client.status(endpoint).featureLevel())
        .toList();
  }

  /** All nodes answer, and none is far behind. */
  private static void awaitAll(PalisadeClient client, LocalCluster cluster) {
    await("all nodes are up")
        .atMost(PATIENCE)
        .until(
            () -> {
              try {
                long least = Long.MAX_VALUE;
                long most = 0;
                for (String endpoint : cluster.file().clientEndpoints()) {
                  least = Math.min(least, client.status(endpoint).appliedIndex());
                  most = Math.max(most, client.status(endpoint).commitIndex());
                }
                return most - least < 1_000;
              } catch (PalisadeException e) {
                return false;
              }
            });
  }
}
