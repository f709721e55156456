package dev.palisade.compatibility.upgrade;

import static dev.palisade.compatibility.upgrade.MixedCluster.PATIENCE;
import static dev.palisade.compatibility.upgrade.MixedCluster.TODAY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.client.NodeStatus;
import dev.palisade.client.NodeStatus.ComparedStates;
import dev.palisade.client.Nodes;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.StateHash;
import dev.palisade.raft.FeatureLevel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster of the newest release is upgraded node by node, and returns to that release while the
 * feature level has not risen. An {@link Application} keeps working meanwhile, under leaders of
 * both versions. So do an {@link EtcdApplication} and a continuous backup. A {@link ValueProof} and
 * {@link TwoHolders} meet the rules of the new level.
 */
@Tag("slow")
class RollingUpgradeIT {
  private static final List<Integer> NODES = List.of(1, 2, 3);

  @Test
  @Timeout(3_600) // The first run builds the release.
  void aClusterIsUpgradedAndReturnsUnderLoad(@TempDir Path folder) throws Exception {
    try (MixedCluster cluster = new MixedCluster(NODES.size(), ArchivedMoments.settings(folder))) {
      upgradeUnderLoad(cluster, folder);
    }
  }

  @Test
  @Timeout(3_600)
  void membersWithTheFlagsOfEtcdAreUpgradedAndReturnUnderLoad(@TempDir Path folder)
      throws Exception {
    try (MixedCluster cluster =
        new EtcdFlagsCluster(NODES.size(), ArchivedMoments.settings(folder))) {
      upgradeUnderLoad(cluster, folder);
    }
  }

  /** The release stays at the first level then, at which today's nodes serve nothing. */
  @Test
  @Timeout(3_600)
  void aClusterWhoseThirdFounderNeverStartedIsUpgradedUnderLoad() throws Exception {
    Path earlier = Release.newest().home();
    try (MixedCluster cluster = new MixedCluster(NODES.size());
        PalisadeClient client = cluster.client().build()) {
      cluster.start(1, earlier);
      cluster.start(2, earlier);
      try (Load load = new Load(client, client.fences().grant("app/owner", "worker"))) {
        load.awaitProgress();
        assertThat(client.status(cluster.endpoint(1)).featureLevel())
            .isEqualTo(FeatureLevel.OLDEST);
        for (int node = 1; node <= 2; node++) {
          cluster.stop(node);
          cluster.start(node, TODAY);
          load.awaitProgress();
        }
        assertThat(client.status(cluster.endpoint(2)).featureLevel())
            .isEqualTo(FeatureLevel.BASELINE);

        cluster.start(3, TODAY);
        Operator.eventually("the newest level")
            .until(
                () -> client.status(cluster.endpoint(3)).featureLevel() == FeatureLevel.newest());
        load.stopAndCheck();
      }
    }
  }

  private static void upgradeUnderLoad(MixedCluster cluster, Path folder) throws Exception {
    Release release = Release.newest();
    Path earlier = release.home();
    try {
      cluster.startAll(earlier);
      try (Application application = new Application(cluster);
          EtcdApplication etcd = new EtcdApplication(cluster, application)) {
        List<Workload> workloads =
            List.of(
                application,
                etcd,
                new ValueProof(cluster, application, earlier, folder),
                new TwoHolders(cluster, application),
                new ArchivedMoments(cluster, application, folder));
        new Operator(cluster, application.root().nodes(), workloads, release, earlier)
            .upgradeAndReturn();
      }
    } catch (Exception | AssertionError e) {
      e.addSuppressed(new AssertionError("the logs of the nodes" + cluster.logs()));
      throw e;
    }
  }

  /** Replaces the nodes, and checks the cluster and the workloads after each one. */
  private record Operator(
      MixedCluster cluster, Nodes nodes, List<Workload> workloads, Release release, Path earlier) {
    void upgradeAndReturn() throws Exception {
      int level = status(1).supportedFeatureLevel();
      awaitLevel(level);
      NODES.forEach(this::assertRunsTheRelease);
      checkWorkloads();

      upgrade(1);
      upgrade(2);
      assertThat(levels()).as("the level of a mixed cluster").containsOnly(level);
      goBack(1);
      goBack(2);

      for (int node : NODES) {
        assertThat(levels()).as("the level before node %d", node).containsOnly(level);
        upgrade(node);
      }
      int newest = status(1).supportedFeatureLevel();
      assertThat(newest).as("the level of today's program").isEqualTo(FeatureLevel.newest());
      awaitLevel(newest);
      if (newest == level) {
        for (int node : NODES) {
          goBack(node);
        }
      }

      checkWorkloads();
      for (Workload workload : workloads) {
        workload.finish();
      }
      assertEqualStates();
    }

    private void checkWorkloads() throws Exception {
      for (Workload workload : workloads) {
        workload.check();
      }
    }

    /** Today's program opens a snapshot of the release, and what followed it. */
    private void upgrade(int node) throws Exception {
      nodes().takeSnapshot(cluster.endpoint(node));
      assertThat(cluster.stop(node)).as("node %d was running", node).isTrue();
      cluster.start(node, TODAY);
      check(node);
    }

    /** The release opens a snapshot of today's program, and replays its log after a crash. */
    private void goBack(int node) throws Exception {
      nodes().takeSnapshot(cluster.endpoint(node));
      checkWorkloads();
      assertThat(cluster.kill(node)).as("node %d was running", node).isTrue();
      cluster.start(node, earlier);
      check(node);
      assertRunsTheRelease(node);
    }

    /** The new process leads, so that each program both writes entries and applies the other's. */
    private void check(int node) throws Exception {
      eventually("node " + node + " leads").until(() -> leadsOrIsAskedTo(node));
      checkWorkloads();
      long applied = status(node).appliedIndex();
      eventually("all states are equal after entry " + applied)
          .until(
              this::lastComparison,
              found -> found.filter(last -> isEqualAfter(last, applied)).isPresent());
    }

    private boolean leadsOrIsAskedTo(int node) {
      NodeStatus status = status(node);
      if (!status.leads() && status.leader() != 0) {
        nodes().transferLeadership(cluster.endpoint(status.leader()), node);
      }
      return status.leads();
    }

    private Optional<ComparedStates> lastComparison() {
      return NODES.stream()
          .map(this::status)
          .filter(NodeStatus::leads)
          .flatMap(status -> status.compared().stream())
          .findAny();
    }

    /** Fails at once for a node that differs, because it would repair itself. */
    private static boolean isEqualAfter(ComparedStates comparison, long index) {
      assertThat(comparison.different()).as("nodes with another state").isEmpty();
      return comparison.index() > index && comparison.equal().containsAll(NODES);
    }

    private void assertEqualStates() {
      List<StateHash> hashes =
          eventually("all nodes have applied the same entries")
              .until(
                  () -> cluster.endpoints().stream().map(nodes()::stateHash).toList(),
                  all -> all.stream().map(StateHash::appliedIndex).distinct().count() == 1);
      assertThat(hashes).containsOnly(hashes.getFirst());
    }

    private void assertRunsTheRelease(int node) {
      assertThat(status(node).version()).as("version of node %d", node).startsWith(release.name());
    }

    private void awaitLevel(int level) {
      eventually("the feature level is " + level)
          .untilAsserted(() -> assertThat(levels()).containsOnly(level));
    }

    private List<Integer> levels() {
      return NODES.stream().map(node -> status(node).featureLevel()).toList();
    }

    private NodeStatus status(int node) {
      return nodes().status(cluster.endpoint(node));
    }

    /** A node that starts does not answer, and a leader may refuse to hand over for now. */
    private static ConditionFactory eventually(String what) {
      return await(what).atMost(PATIENCE).ignoreExceptionsInstanceOf(PalisadeException.class);
    }
  }
}
