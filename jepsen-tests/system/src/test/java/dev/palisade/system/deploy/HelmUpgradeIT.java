package dev.palisade.system.deploy;

import static dev.palisade.system.deploy.ChartCluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Upgrades that begin with the chart of 0.4.0 and meet missing pods, beside a writer. */
@Tag("slow")
@Timeout(1800)
@ResourceLock("the network of the containers")
class HelmUpgradeIT {
  private static final String UPGRADE = "helm upgrade palisade deploy/chart --reuse-values ";
  private static final String RENDER =
      "helm template palisade deploy/chart --set tls.source=existing";
  private static final String TYPO = " --set settings.keep-secnds=600";
  private static final String APPLY = " | kubectl apply -f -";

  private final ChartCluster cluster;

  HelmUpgradeIT(@TempDir Path folder) {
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
  void helmRefusesToTakeTheMajorityAndRollsBack() throws Exception {
    fetchTheOldChart();
    cluster.run(
        "helm install palisade old --set 'tls.clients={app,former,other}' --wait --timeout 5m");
    cluster.startWriting();
    String secrets = cluster.secrets();

    for (int pod = 0; pod < 2; pod++) {
      takeAway(pod);
      Outcome refused = cluster.shell(UPGRADE + TYPO);
      assertThat(refused.exitCode()).isNotZero();
      assertThat(refused.text())
          .contains("restart palisade-2", "palisade-" + pod + " is not ready");
      cluster.awaitWrites(3);
      giveBack(pod);
      awaitRollout();
    }
    takeAway(2);
    cluster.run(UPGRADE);
    cluster.awaitWrites(6);
    assertThat(terminating()).isEmpty();
    giveBack(2);
    awaitRollout();
    assertThat(cluster.secrets()).isEqualTo(secrets);
    assertThat(cluster.shell("kubectl get pod palisade-0 -o jsonpath={.spec.securityContext}").ok())
        .contains("\"runAsUser\":10001", "\"fsGroup\":10001");

    cluster.run(UPGRADE + TYPO);
    awaitLog(2, "keep-secnds");
    cluster.awaitWrites(3);
    cluster.follow("### Roll back");

    takeAway(0);
    cluster.run(UPGRADE + "--set tls.extraHosts={store.example}"); // This restarts no pod.
    List<String> steps =
        KubernetesIT.commandsUnder("### Upgrade a pod that cannot start").lines().toList();
    cluster.run(steps.getFirst() + ",settings.keep-seconds=600");
    awaitLog(2, "the majority needs this node");
    cluster.run(steps.get(1));
    cluster.awaitWrites(3);
    giveBack(0);
    cluster.run(steps.getLast());
    awaitRollout();
    assertThat(
            call(
                "app",
                "--connect-to store.example:7002:palisade-1.palisade.default.svc:7002 https://store.example"))
        .isZero();

    shutClientsOut();
    finish();
  }

  private void shutClientsOut() throws Exception {
    String node = "https://palisade-0.palisade.default.svc";
    for (String client : List.of("former", "other")) {
      cluster.fetchClient(client);
      assertThat(call(client, node)).isZero();
      cluster.run(KubernetesIT.commandsUnder("### Shut a client out").replace("former", client));
      patiently().until(() -> call(client, node) != 0);
    }
    cluster.run(UPGRADE + "--set 'tls.clients={app},tls.extraHosts={next.example}'");
    patiently()
        .until(
            () ->
                call(
                        "app",
                        "--connect-to next.example:7002:palisade-0.palisade.default.svc:7002 https://next.example")
                    == 0);
    assertThat(call("former", node)).isNotZero();
    assertThat(call("other", node)).isNotZero();
  }

  @Test
  void renderingsKeepTheCertificatesAndWaitForTheMajority() throws Exception {
    fetchTheOldChart();
    cluster.run("helm template palisade old" + APPLY);
    awaitRollout();
    cluster.startWriting();
    String secrets = cluster.secrets();

    requireRefusal(cluster.shell("helm template palisade deploy/chart" + APPLY));
    cluster.follow("### With Argo CD or `helm template`");
    awaitRollout();

    for (int pod = 0; pod < 3; pod++) {
      takeAway(pod);
      cluster.run(RENDER + TYPO + APPLY);
      if (pod < 2) {
        awaitLog(2, "the majority needs this node");
        assertThat(terminating()).containsExactly("palisade-2");
      }
      cluster.awaitWrites(6);
      giveBack(pod);
      awaitLog(2, "keep-secnds");
      cluster.awaitWrites(3);
      cluster.run(RENDER + APPLY);
      awaitRollout();
    }
    assertThat(cluster.secrets()).isEqualTo(secrets);

    takeAway(1);
    cluster.run("kubectl scale statefulset palisade --replicas 0");
    patiently().until(() -> cluster.kubelet().running().isEmpty());
    giveBack(1);
    cluster.run("kubectl scale statefulset palisade --replicas 3");
    awaitRollout();
    finish();
  }

  @Test
  void aSecondRenderingReplacesNoSecretWhereverItIsMerged() throws Exception {
    runNoPod();
    cluster.run("helm template palisade deploy/chart" + APPLY);
    String secrets = cluster.secrets();

    for (String apply : List.of(APPLY, APPLY + " --server-side --force-conflicts")) {
      requireRefusal(cluster.shell("helm template palisade deploy/chart" + apply));
      cluster.run(RENDER + apply);
      assertThat(cluster.shell(RENDER + " --api-versions v1/Secret" + apply).text())
          .contains("only for Argo CD");
    }
    cluster.run("helm install palisade deploy/chart --take-ownership --force-conflicts");
    cluster.run(UPGRADE + "--set tls.source=existing");

    assertThat(cluster.secrets()).isEqualTo(secrets);
  }

  @Test
  void aRenderingThatReadsTheClusterAddsAClientOfTheSameCa() throws Exception {
    runNoPod();
    cluster.run("helm template palisade deploy/chart" + APPLY);

    cluster.run(
        RENDER + " --dry-run=server --take-ownership --set 'tls.clients={app,next}'" + APPLY);
    cluster.run(RENDER + " --set 'tls.clients={app,next}'" + APPLY);

    cluster.fetchClient("app");
    cluster.fetchClient("next");
    cluster.run("openssl verify -CAfile app/ca.crt next/tls.crt");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void noStepOfHelmLosesARevocationOrTheData(boolean isRevokedUnderTheOldChart) throws Exception {
    runNoPod();
    fetchTheOldChart();
    String revoke =
        "kubectl patch secret palisade-server -p '{\"data\":{\"ca.crl\":\"bGlzdA==\"}}'\n";
    String list = "kubectl get secret palisade-server -o 'jsonpath={.data.ca\\.crl}'";
    // Helm 3 merges on the client, and so deletes what an earlier revision had.
    cluster.run("helm install palisade old --server-side=false");
    assertThat(cluster.shell(UPGRADE + "--set nameOverride=other").text())
        .contains("would start empty");

    cluster.run(
        isRevokedUnderTheOldChart
            ? revoke + "helm upgrade palisade old\n" + UPGRADE
            : UPGRADE + "\n" + revoke);
    cluster.run(UPGRADE + "--set settings.keep-seconds=1");
    cluster.run("helm rollback palisade");
    assertThat(cluster.shell(list).ok()).isEqualTo("bGlzdA==");

    assertThat(cluster.shell(UPGRADE + "--set fullnameOverride=other").text())
        .contains("would start empty");
    assertThat(
            cluster
                .shell(
                    UPGRADE
                        + "--set tls.source=secrets,tls.peerSecret=palisade-peers,tls.serverSecret=palisade-server")
                .text())
        .contains("Helm would delete it");
    cluster.run(UPGRADE + "\nhelm uninstall palisade\nhelm install palisade deploy/chart");
    assertThat(cluster.shell(list).ok()).isEqualTo("bGlzdA==");
  }

  @Test
  void anUpgradeGivesMonitoringACertificateThatReadsNoKey() throws Exception {
    fetchTheOldChart();
    cluster.run("helm install palisade old --set replicas=1 --wait --timeout 5m");
    cluster.fetchClient("app");

    cluster.run(UPGRADE + "--set tls.source=existing,settings.trace-headers=key=hunter2");
    awaitRollout();

    cluster.fetch("monitor", "palisade-monitor-prometheus");
    String node = "https://palisade-0.palisade.default.svc";
    patiently().until(() -> curl("monitor", node + ":7003/metrics") == 0);
    assertThat(call("app", node)).isZero();
    assertThat(call("monitor", node)).isNotZero();
    assertThat(cluster.shell("kubectl get pods,statefulsets -o yaml").ok())
        .doesNotContain("hunter2");
    assertThat(cluster.shell("kubectl exec palisade-0 -- printenv PALISADE_TRACE_HEADERS").ok())
        .contains("key=hunter2");

    cluster.follow("### Replace the certificate of monitoring");
    cluster.fetch("next", "palisade-monitor-prometheus");
    patiently().until(() -> curl("next", node + ":7003/metrics") == 0);
    assertThat(curl("monitor", node + ":7003/metrics")).isNotZero();

    assertThat(
            cluster
                .shell(
                    """
                    kubectl create secret generic nodes --from-file=app
                    kubectl create secret generic peers --from-literal=ca.crt=other
                    %s --set tls.source=secrets,tls.peerSecret=peers,tls.serverSecret=nodes,monitoring.clientSecret=palisade-client-app
                    """
                        .formatted(UPGRADE))
                .text())
        .contains("has the CA of the secret nodes");
  }

  private void runNoPod() {
    cluster.kubelet().withoutMachine().addAll(List.of("palisade-0", "palisade-1", "palisade-2"));
  }

  private static void requireRefusal(Outcome applied) {
    assertThat(applied.exitCode()).isNotZero();
    assertThat(applied.text()).contains("set tls.source=existing");
  }

  private void fetchTheOldChart() throws Exception {
    String commit =
        Files.readString(
                Containers.REPOSITORY.resolve("jepsen-tests/compatibility/released/0.4.0/COMMIT"))
            .strip();
    Outcome fetched =
        cluster.shell(
            "git -C '%s' archive -o \"$PWD/old.tar\" %s docs/deploy docs/monitoring"
                .formatted(Containers.REPOSITORY, commit));
    assumeTrue(fetched.exitCode() == 0, "the history lacks release 0.4.0");
    cluster.run("tar xf old.tar; cp -RL docs/deploy/chart old");
  }

  /** Its next pod gets no machine. */
  private void takeAway(int pod) throws Exception {
    cluster.kubelet().withoutMachine().add("palisade-" + pod);
    cluster.run(
        """
        kubectl delete --wait=false pod palisade-%d
        kubectl wait statefulset palisade --for=jsonpath='{.status.readyReplicas}'=2 --timeout=2m
        """
            .formatted(pod));
  }

  private void giveBack(int pod) {
    cluster.kubelet().withoutMachine().remove("palisade-" + pod);
  }

  private void awaitRollout() throws Exception {
    cluster.run("kubectl rollout status statefulset palisade --timeout 3m");
  }

  private void awaitLog(int pod, String text) {
    patiently().until(() -> cluster.shell("kubectl logs palisade-" + pod).text().contains(text));
  }

  private List<String> terminating() throws Exception {
    return cluster
        .shell(
            "kubectl get pods -o jsonpath='{.items[?(@.metadata.deletionTimestamp)].metadata.name}' | tr ' ' '\\n'")
        .ok()
        .lines()
        .toList();
  }

  /** The exit code of a read as this client; the text ends with the node's URL, without a port. */
  private int call(String client, String node) throws Exception {
    return curl(client, "-d '{\"key\":\"dw==\"}' " + node + ":7002/v3/kv/range");
  }

  private int curl(String client, String request) throws Exception {
    return Outcome.of(
            cluster.asClient(
                client,
                "curl -qsf -m 20 --cacert /tls/ca.crt --cert /tls/tls.crt --key /tls/tls.key "
                    + request))
        .exitCode();
  }

  private void finish() throws Exception {
    cluster.awaitVoters(1, 2, 3);
    cluster.stopWriting();
    cluster.requireAllWrites();
  }
}
