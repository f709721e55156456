package dev.palisade.system.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The manifests and the steps of docs/operate/kubernetes.md, against a real control plane. */
@Tag("slow")
@Timeout(1800)
@ResourceLock("the network of the containers")
class KubernetesIT {
  private static final String NAMESPACE = "store";
  private static final List<String> HOSTS = List.of("palisade-0", "palisade-1", "palisade-2");

  /** Without a kubelet there is no {@code kubectl exec} or {@code logs}. */
  static final String EXEC =
      """
      kubectl() {
        if [ "$1" = logs ]; then cat "$(cat kubelet/$2.log)"; return; fi
        if [ "$1" != exec ]; then command kubectl --cache-dir cache "$@"; return; fi
        pod=${2#replicaset/}; shift 3; sh kubelet/$pod "$@"
      }
      """;

  /** The steps of release 0.1.0, whose certificates name the namespace {@code default}. */
  private static final String OLD_INSTALL =
      """
      palisade certs init --cluster-id 4711
      files=--from-file=ca.crt=.palisade/certs/node-1/ca.crt
      for n in 1 2 3; do
        palisade certs node $n palisade-$((n-1)).palisade palisade-$((n-1)).palisade.default.svc
        for kind in crt key; do
          files="$files --from-file=node-$n.$kind=.palisade/certs/node-$n/tls.$kind"
        done
      done
      palisade certs client billing
      kubectl create secret generic palisade-tls $files
      kubectl apply -f old.yaml
      kubectl wait statefulset palisade --for=jsonpath='{.status.readyReplicas}'=3 --timeout=3m
      kubectl exec palisade-0 -- palisade put greeting hello --tls /tls/node-1 \
        --endpoints palisade-0.palisade:7002 --timeout 30s
      """;

  /** One machine more than the nodes need, and volumes that every machine can mount. */
  private static final String MACHINES =
      """
      for n in 1 2 3 4; do cat <<END
      ---
      apiVersion: v1
      kind: Node
      metadata: {name: m$n, labels: {kubernetes.io/hostname: m$n, kubernetes.io/os: linux}}
      status: {allocatable: {cpu: 8, memory: 8Gi, pods: 10}, capacity: {cpu: 8, memory: 8Gi, pods: 10}}
      ---
      apiVersion: v1
      kind: PersistentVolume
      metadata: {name: v$n}
      spec: {accessModes: [ReadWriteOnce], capacity: {storage: 20Gi}, hostPath: {path: /v$n}}
      END
      done | kubectl create -f -
      """;

  @TempDir private Path folder = Path.of("");
  private @Nullable ControlPlane api;
  private @Nullable Containers containers;
  private @Nullable Kubelet kubelet;

  @BeforeEach
  void prepareTheControlPlane() throws Exception {
    api = new ControlPlane(Files.createDirectory(folder.resolve("control-plane")));
    api.writeKubeconfig(folder.resolve("kubeconfig"), NAMESPACE);
    for (String file : List.of("kubernetes.yaml", "kubernetes-claims.yaml")) {
      Files.copy(Containers.REPOSITORY.resolve("docs/deploy").resolve(file), folder.resolve(file));
    }
  }

  @AfterEach
  void stopAll() throws Exception {
    if (kubelet != null) {
      kubelet.stop();
    }
    if (api != null) {
      api.stop();
    }
    if (containers != null) {
      containers.remove();
    }
    if (kubelet != null) {
      assertThat(kubelet.failures()).isEmpty();
    }
  }

  @Test
  void theApiServerAcceptsTheManifestsAndTheirPodsAsRestricted() throws Exception {
    startTheControlPlane();
    String apply = "kubectl apply --validate=strict --warnings-as-errors -f ";
    shell(apply + "kubernetes-claims.yaml -f kubernetes.yaml").ok();
    patiently()
        .untilAsserted(() -> assertThat(shell("kubectl get pods -o name").ok()).hasLineCount(3));

    String changed = "sed 's/%s/%s/' kubernetes.yaml | " + apply + "- --dry-run=server";
    assertThat(shell(changed.formatted("subdomain:", "subDomain:")).text())
        .contains("unknown field");
    assertThat(shell(changed.formatted("Escalation: false", "Escalation: true")).text())
        .contains("violate PodSecurity");

    aNodeGetsAMachineOfItsOwnAndNeverTwoPods();
  }

  /** No kubelet ends a deleted pod here, as on a machine that is lost. */
  private void aNodeGetsAMachineOfItsOwnAndNeverTwoPods() throws Exception {
    shell(MACHINES).ok();
    Objects.requireNonNull(api).startTheScheduler();
    String scheduled = "kubectl wait pods --all --for=condition=PodScheduled --timeout=2m";
    shell(scheduled).ok();
    assertThat(shell("kubectl get pods -o jsonpath='{..nodeName}'").ok().split(" ", -1))
        .hasSize(3)
        .doesNotHaveDuplicates();

    String old = shell("kubectl get pods -l member=palisade-1 -o name").ok().strip();
    shell("kubectl delete --wait=false " + old).ok();
    patiently()
        .untilAsserted(
            () ->
                assertThat(shell("kubectl get pods -o jsonpath='{..message}'").ok())
                    .contains("anti-affinity"));
    shell("kubectl delete --force " + old + "; " + scheduled).ok();
  }

  @Test
  void theDocumentedStepsStartAClusterAndReplaceANode() throws Exception {
    startWithAKubelet();
    follow("### Start a new cluster");
    for (int node = 1; node <= 3; node++) {
      assertThat(
              shell(
                      "kubectl exec palisade-%d -- sh -c 'ls /tls; cat /tls/tls.key'"
                          .formatted(node - 1))
                  .ok())
          .isEqualTo(
              "ca.crt\ntls.crt\ntls.key\n"
                  + Files.readString(folder.resolve(".palisade/certs/node-" + node + "/tls.key")));
    }
    shell("cp -r .palisade/certs/client-billing billing").ok();
    for (String host : HOSTS) { // Two of them are followers, which name the leader.
      foreign("palisade put greeting hello --timeout 30s --endpoints " + name(host) + ":7002").ok();
    }
    assertThat(scrape("palisade-0", "--cert /tls/tls.crt --key /tls/tls.key").ok())
        .contains("palisade_certificate_expiry_timestamp_seconds");
    assertThat(scrape("palisade-0", "").text()).contains("403");

    loseTheVolumeOfNodeTwo();
    follow("### Replace a node that has lost its volume");
    follow("### Restart the pods");
    assertThat(kubelet().preStops()).hasSize(4).allSatisfy(Outcome::ok);
    assertThat(
            shell("kubectl exec palisade-1 -- palisade member list --timeout 30s")
                .ok()
                .lines()
                .skip(1))
        .map(line -> line.strip().replaceAll(" +(\\w+) .* ", " $1 "))
        .containsExactly(
            "1 yes " + name("palisade-0") + ":7002",
            "3 yes " + name("palisade-2") + ":7002",
            "4 yes " + name("palisade-1") + ":7002");
    assertThat(foreign("palisade get greeting " + allEndpoints()).ok()).isEqualTo("hello");
  }

  @Test
  void runningPodsRefuseARevokedClient() throws Exception {
    startWithAKubelet();
    follow("### Start a new cluster");
    shell("cp -r .palisade/certs/client-billing billing").ok();
    foreign("palisade put greeting hello " + allEndpoints()).ok();

    Map<String, Pod> before = Map.copyOf(kubelet().running());
    follow("### Revoke or rotate certificates");
    for (String host : HOSTS) {
      patiently()
          .until(() -> scrape(host, "--cert /tls/tls.crt --key /tls/tls.key").exitCode() != 0);
    }
    Outcome revoked = foreign("palisade put greeting late " + allEndpoints());
    assertThat(revoked.exitCode()).as(revoked.text()).isEqualTo(1);
    assertThat(revoked.text()).contains("certificate");
    assertThat(shell("kubectl exec palisade-0 -- palisade get greeting --timeout 30s").ok())
        .isEqualTo("hello");
    assertThat(kubelet().running()).isEqualTo(before);
  }

  /**
   * The node refuses by itself, again and again; its peers stop it if it is told that it is new.
   */
  private void loseTheVolumeOfNodeTwo() throws Exception {
    Pod old = kubelet().running().get("palisade-1");
    shell(
            """
            kubectl delete pvc data-palisade-1 --wait=false
            kubectl delete pod -l member=palisade-1
            kubectl wait --for=delete pvc/data-palisade-1 --timeout=2m
            kubectl apply -f kubernetes-claims.yaml
            """)
        .ok();
    Pod empty =
        patiently()
            .until(() -> kubelet().running().get("palisade-1"), pod -> pod != null && pod != old);
    assertThat(lastWords(empty)).contains("is missing, although this node has run before");
    empty.start();
    assertThat(lastWords(empty)).contains("is missing, although this node has run before");
    shell("kubectl create configmap palisade-node-2-new --from-literal=PALISADE_EXPECT_LOG=false")
        .ok();
    empty.start();
    assertThat(lastWords(empty)).contains("knows that it has run before");
  }

  @Test
  void theStatefulSetOfTheFirstReleaseMovesWithItsData() throws Exception {
    startWithAKubelet();
    try (InputStream old = KubernetesIT.class.getResourceAsStream("kubernetes-0.1.0.yaml")) {
      Files.copy(old, folder.resolve("old.yaml"));
    }
    shell(OLD_INSTALL).ok();

    follow("### Move from the StatefulSet of 0.1.0");

    assertThat(shell("kubectl get pods -o name").ok().lines())
        .hasSize(3)
        .allMatch(pod -> pod.matches("pod/palisade-[012]-\\w+"));
    shell("cp -r .palisade/certs/client-billing billing").ok();
    assertThat(foreign("palisade get greeting " + allEndpoints()).ok()).isEqualTo("hello");
    assertThat(shell("kubectl exec palisade-0 -- palisade member list --timeout 30s").ok())
        .contains("palisade-0.palisade:7002");
  }

  private void startTheControlPlane() throws Exception {
    Objects.requireNonNull(api).start();
    shell(
            """
            kubectl create namespace $ns
            kubectl label namespace $ns pod-security.kubernetes.io/enforce=restricted \
              pod-security.kubernetes.io/warn=restricted
            """)
        .ok();
  }

  private void startWithAKubelet() throws Exception {
    containers = new Containers(folder.resolve("image"));
    startTheControlPlane();
    kubelet =
        new Kubelet(Objects.requireNonNull(api), containers, NAMESPACE, folder.resolve("kubelet"));
    kubelet.start();
  }

  private Kubelet kubelet() {
    return Objects.requireNonNull(kubelet);
  }

  private static String lastWords(Pod pod) throws IOException {
    patiently().until(() -> !pod.runs());
    String log = Files.readString(pod.log());
    Files.delete(pod.log());
    return log;
  }

  /** Runs the commands under this heading of the manual. */
  private void follow(String heading) throws Exception {
    try {
      shell(commandsUnder(heading).replace("|| break", "|| exit 1")).ok();
    } catch (AssertionError failed) {
      for (Pod pod : kubelet().running().values()) {
        if (Files.exists(pod.log())) {
          failed.addSuppressed(new AssertionError(Files.readString(pod.log())));
        }
      }
      throw failed;
    }
  }

  static String commandsUnder(String heading) throws IOException {
    Path docs = Containers.REPOSITORY.resolve("docs");
    String manual =
        Files.readString(docs.resolve("operate/kubernetes.md"))
            + Files.readString(docs.resolve("operate/upgrade.md"));
    assertThat(manual).contains("\n" + heading + "\n");
    int start = manual.indexOf("```\n", manual.indexOf("\n" + heading + "\n")) + 4;
    return manual.substring(start, manual.indexOf("```", start)).replaceAll("(?m)^\\$ ", "");
  }

  private Outcome shell(String script) throws Exception {
    return Outcome.ofScript(
        Containers.shellIn(folder)
            + "export KUBECONFIG=\"$PWD/kubeconfig\"\n"
            + EXEC
            + commandsUnder("## Without Helm").replace("ns=default", "ns=" + NAMESPACE)
            + script);
  }

  /** Runs a command in a pod of another namespace, with the certificate of the client. */
  private Outcome foreign(String script) throws Exception {
    Containers runtime = Objects.requireNonNull(containers);
    Containers.View view =
        new Containers.View(
            "billing",
            "0:0",
            Map.of("/tls", folder.resolve("billing"), "/etc/hosts", kubelet().foreignHosts()),
            Map.of("PALISADE_TLS", "/tls"));
    return Outcome.of(runtime.command(runtime.network(), view, List.of("sh", "-ec", script)));
  }

  private Outcome scrape(String host, String identity) throws Exception {
    return foreign(
        "curl -sSf -m 30 --cacert /tls/ca.crt %s https://%s:7003/metrics"
            .formatted(identity, name(host)));
  }

  private static String name(String host) {
    return host + ".palisade." + NAMESPACE + ".svc";
  }

  private static String allEndpoints() {
    return "--timeout 30s --endpoints "
        + HOSTS.stream().map(host -> name(host) + ":7002").collect(Collectors.joining(","));
  }

  private static ConditionFactory patiently() {
    return await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofSeconds(1));
  }
}
