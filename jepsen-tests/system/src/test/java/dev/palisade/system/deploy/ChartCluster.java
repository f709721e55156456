package dev.palisade.system.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;

/**
 * A control plane with an imitated kubelet for the release {@code palisade}, a shell that has the
 * chart in {@code deploy/chart}, and a client that writes.
 */
final class ChartCluster {
  /** Puts new keys through etcd's API, at each node in turn, and prints those that it has put. */
  private static final String WRITER =
      """
      n=1000
      until [ -e /tls/enough ]; do
        n=$((n + 1)); key=$(printf w$n | base64)
        curl -qsf -m 5 -o /dev/null --cacert /tls/ca.crt --cert /tls/tls.crt --key /tls/tls.key \\
          -d "{\\"key\\":\\"$key\\"}" https://palisade-$((n % 3)).palisade.default.svc:7002/v3/kv/put && echo w$n
        sleep 0.5
      done
      """;

  private static final String PREPARE =
      """
      kubectl label namespace default pod-security.kubernetes.io/enforce=restricted
      kubectl create -f - <<END
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: backups}
      spec: {accessModes: [ReadWriteMany], resources: {requests: {storage: 1Gi}}}
      END
      """;

  private static final String CLIENT =
      """
      mkdir %1$s
      for file in ca.crt tls.crt tls.key; do
        kubectl get secret %2$s -o "go-template={{index .data \\"$file\\" | base64decode}}" >%1$s/$file
      done
      """;

  private final Path folder;
  private @Nullable ControlPlane api;
  private @Nullable Containers containers;
  private @Nullable Kubelet kubelet;
  private @Nullable Process writer;

  ChartCluster(Path folder) {
    this.folder = folder;
  }

  /** Skips the test if a program is missing. */
  void start() throws Exception {
    Outcome.assumeInstalled("helm");
    shell("cp -R '%s' deploy".formatted(Containers.REPOSITORY.resolve("docs/deploy"))).ok();
    api = new ControlPlane(Files.createDirectory(folder.resolve("control-plane")));
    containers = new Containers(folder.resolve("image"));
    api.writeKubeconfig(folder.resolve("kubeconfig"), "default");
    api.start();
    shell(PREPARE).ok();
    kubelet = new Kubelet(api, containers, "default", folder.resolve("kubelet"));
    kubelet.start();
  }

  void stop() throws Exception {
    if (writer != null) {
      writer.destroyForcibly().waitFor();
    }
    if (kubelet != null) {
      kubelet.stop();
    }
    if (api != null) {
      api.stop();
    }
    if (containers != null) {
      containers.remove();
    }
  }

  /** Saves the files of this client in a folder with its name. */
  void fetchClient(String name) throws Exception {
    fetch(name, "palisade-client-" + name);
  }

  /** Saves the files of this secret in that folder. */
  void fetch(String into, String secret) throws Exception {
    shell(CLIENT.formatted(into, secret)).ok();
  }

  /** The writer keeps the files that it has now. */
  void startWriting() throws Exception {
    fetchClient("app");
    writer = Outcome.start(asClient("app", WRITER), folder.resolve("writes"));
  }

  void stopWriting() throws Exception {
    Files.createFile(folder.resolve("app/enough"));
    assertThat(Objects.requireNonNull(writer).waitFor()).isZero();
  }

  void awaitWrites(int more) throws Exception {
    int before = writes().size();
    patiently().until(() -> writes().size() >= before + more);
  }

  void requireAllWrites() throws Exception {
    assertThat(palisade("range --prefix w --limit 10000")).contains(writes());
    assertThat(kubelet().failures()).isEmpty();
  }

  /** A checksum of the keys and certificates of nodes and clients. */
  String secrets() throws Exception {
    return shell(
            "kubectl get secrets -l app.kubernetes.io/name=palisade --field-selector metadata.name!=palisade-monitoring-ca,metadata.name!=palisade-monitor-prometheus -o jsonpath='{..data}' | cksum")
        .ok();
  }

  /** Also waits until the writer gets on with them. */
  void awaitVoters(Integer... ids) throws Exception {
    patiently()
        .untilAsserted(
            () ->
                assertThat(palisade("member list").lines().skip(1))
                    .map(line -> line.strip().replaceFirst("(\\d+) +(\\w+) .*", "$1 $2"))
                    .containsExactlyElementsOf(
                        List.of(ids).stream().map(id -> id + " yes").toList()));
    awaitWrites(3);
  }

  /** The same by the numbers of the pods, whatever their ids are. */
  void awaitVotingPods(Integer... pods) throws Exception {
    patiently()
        .untilAsserted(
            () ->
                assertThat(palisade("member list").lines().skip(1))
                    .map(line -> line.strip().replaceFirst("\\d+ +(\\w+) .* (\\S+)", "$2 $1"))
                    .containsExactlyInAnyOrderElementsOf(
                        List.of(pods).stream().map(pod -> "palisade-" + pod + " yes").toList()));
    awaitWrites(3);
  }

  private List<String> writes() throws Exception {
    return Files.readAllLines(folder.resolve("writes"));
  }

  String palisade(String arguments) throws Exception {
    return shell("kubectl exec palisade-0 -- palisade --timeout 60s " + arguments).ok();
  }

  void follow(String heading) throws Exception {
    String commands = KubernetesIT.commandsUnder(heading);
    assertThat(commands.replace("\\\n", "").lines()).hasSizeLessThanOrEqualTo(3);
    run(commands);
  }

  void run(String commands) throws Exception {
    Outcome outcome = shell(commands);
    assertThat(outcome.exitCode())
        .as("%s%n%s", outcome.text(), shell("tail -n 20 kubelet/*/log").text())
        .isZero();
  }

  Outcome shell(String script) throws Exception {
    return Outcome.ofScript(
        Containers.shellIn(folder)
            + "export KUBECONFIG=\"$PWD/kubeconfig\" HOME=\"$PWD\"\n"
            + KubernetesIT.EXEC
            + script);
  }

  List<String> asClient(String client, String script) throws Exception {
    Containers runtime = Objects.requireNonNull(containers);
    Map<String, Path> mounts =
        Map.of("/tls", folder.resolve(client), "/etc/hosts", kubelet().foreignHosts());
    return runtime.command(
        runtime.network(),
        new Containers.View("app", "0:0", mounts, Map.of()),
        List.of("sh", "-c", script));
  }

  Kubelet kubelet() {
    return Objects.requireNonNull(kubelet);
  }

  static ConditionFactory patiently() {
    return await().atMost(Duration.ofMinutes(3)).pollInterval(Duration.ofSeconds(2));
  }
}
