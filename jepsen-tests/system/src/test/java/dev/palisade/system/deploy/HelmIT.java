package dev.palisade.system.deploy;

import static dev.palisade.system.deploy.ChartCluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The chart and its steps in docs/operate/kubernetes.md, against a real control plane. */
@Tag("slow")
@Timeout(1800)
@ResourceLock("the network of the containers")
class HelmIT {
  private final ChartCluster cluster;

  HelmIT(@TempDir Path folder) {
    cluster = new ChartCluster(folder);
  }

  @BeforeEach
  void start() throws Exception {
    cluster.start();
  }

  @AfterEach
  void stop() throws Exception {
    cluster.stop();
  }

  @Test
  void theDocumentedStepsLoseNoWrite() throws Exception {
    cluster.follow("## Install the chart");
    cluster.startWriting();
    cluster.awaitVoters(1, 2, 3);
    assertThat(
            Outcome.of(
                    cluster.asClient(
                        "app",
                        "curl -qsSk -m 20 --cert /tls/tls.crt --key /tls/tls.key https://palisade-0.palisade.default.svc:7001"))
                .exitCode())
        .isNotZero();
    patiently()
        .untilAsserted(
            () ->
                assertThat(cluster.shell("kubectl logs palisade-0").ok())
                    .contains("refused the certificate of CN=app"));

    String certificates = cluster.secrets();
    List<Pod> first = List.copyOf(cluster.kubelet().running().values());
    cluster.follow("### Upgrade, or change a value");
    assertThat(cluster.kubelet().running().values()).hasSize(3).doesNotContainAnyElementsOf(first);
    assertThat(cluster.secrets()).isEqualTo(certificates);
    cluster.awaitVoters(1, 2, 3);

    cluster.follow("### A pod has lost its volume");
    cluster.awaitVoters(1, 3, 4);
    cluster.follow("### Grow");
    // The ids depend on timing: a new node takes another one if the other new pod starts late.
    cluster.awaitVotingPods(0, 1, 2, 3, 4);
    cluster.follow("### Shrink");
    cluster.awaitVoters(1, 3, 4);

    cluster.stopWriting();
    long token =
        Long.parseLong(
            cluster.palisade("fence grant job --holder old").strip().replaceAll("\\D", ""));
    cluster.palisade("snapshot rehearse /backup");
    loseAllVolumesAndRestore();
    assertThat(
            Long.parseLong(
                cluster.palisade("fence grant job --holder new").strip().replaceAll("\\D", "")))
        .isGreaterThan(token + 1_000_000);
    cluster.requireAllWrites();
  }

  private void loseAllVolumesAndRestore() throws Exception {
    cluster
        .shell(
            """
        kubectl scale statefulset palisade --replicas 0
        kubectl delete pvc -l app.kubernetes.io/instance=palisade
        kubectl scale statefulset palisade --replicas 3
        """)
        .ok();
    String log =
        patiently()
            .until(
                () -> cluster.shell("kubectl logs palisade-0").text(),
                text -> text.contains("restore-from="));
    assertThat(log).doesNotContain("serves clients");
    String archive = log.replaceFirst("(?s).*restore-from=([-\\w]+).*", "$1");
    cluster.run(KubernetesIT.commandsUnder("### All volumes are lost").replace("ARCHIVE", archive));
    cluster.run("kubectl rollout status statefulset palisade --timeout 5m");
  }
}
