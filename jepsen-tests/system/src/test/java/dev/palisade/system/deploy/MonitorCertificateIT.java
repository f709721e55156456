package dev.palisade.system.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.cli.Run;
import dev.palisade.cli.local.ClusterFile;
import dev.palisade.cli.local.FreePorts;
import dev.palisade.system.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** What the certificates that the manual and the chart give to monitoring open on a real node. */
@Tag("long")
@Timeout(600)
class MonitorCertificateIT {
  private final int admin;
  private final int metrics;
  private final Map<String, JsonNode> rendered = new HashMap<>();
  private final Path folder;

  MonitorCertificateIT(@TempDir Path folder) throws IOException {
    this.folder = folder;
    List<Integer> ports = FreePorts.choose(2, new Random());
    admin = ports.getFirst();
    metrics = ports.getLast();
  }

  @Test
  void thatOfTheCommandOpensOnlyMetricsAndHealth() throws Exception {
    Outcome.assumeInstalled("curl");
    try (ProcessCluster cluster = ProcessCluster.create(1)) {
      palisade("certs init --cluster-id " + cluster.cluster().file().clusterId());
      palisade("certs node 1 127.0.0.1");
      palisade("certs client prometheus"); // It becomes root, and the monitor has its name.
      palisade("certs monitor prometheus");
      Path certs = folder.resolve(".palisade/certs");

      start(cluster, "tls=" + certs.resolve("node-1"));
      requireOnlyMetricsAndHealth(
          cluster,
          certs.resolve("monitor-prometheus"),
          certs.resolve("client-prometheus"),
          "prometheus");
    }
  }

  @Test
  void thatOfTheChartOpensOnlyMetricsAndHealth() throws Exception {
    Outcome.assumeInstalled("curl", "helm");
    render();
    JsonNode scrape = object("ServiceMonitor store").at("/spec/endpoints/0/tlsConfig");
    for (JsonNode file :
        List.of(scrape.at("/ca/secret"), scrape.at("/cert/secret"), scrape.path("keySecret"))) {
      String key = file.path("key").asString();
      write(file.path("name").asString(), key, "monitor/" + key);
    }
    mountVolumes();
    mount("store-client-app", "app");

    try (ProcessCluster cluster = ProcessCluster.create(1)) {
      start(
          cluster,
          "tls=" + folder.resolve("tls"),
          "peer-cert-file=" + folder.resolve("peers/tls.crt"),
          "peer-key-file=" + folder.resolve("peers/tls.key"),
          "peer-trusted-ca-file=" + folder.resolve("peers/ca.crt"),
          "peer-identity=host");
      requireOnlyMetricsAndHealth(
          cluster, folder.resolve("monitor"), folder.resolve("app"), "app --certificate CN=app");
    }
  }

  private void start(ProcessCluster cluster, String... tls) throws Exception {
    cluster.keepLeader(
        String.join("\n", tls),
        "admin-listen=127.0.0.1:" + admin,
        "listen-metrics=https://127.0.0.1:" + metrics);
    cluster.cluster().start(1);
  }

  private void requireOnlyMetricsAndHealth(
      ProcessCluster cluster, Path monitor, Path client, String principal) throws Exception {
    ClusterFile.Node node = cluster.cluster().file().node(1);
    String asClient = " --timeout 60s --endpoints " + node.clientEndpoint() + " --tls " + client;
    await()
        .atMost(Duration.ofMinutes(3))
        .until(() -> curl(client, "127.0.0.1:" + admin + "/readyz").exitCode() == 0);
    palisade("put a secret" + asClient);

    requireOnlyMetricsAndHealth(node, monitor, client);
    palisade("auth add " + principal + " --roles root" + asClient);
    palisade("auth enable" + asClient);
    requireOnlyMetricsAndHealth(node, monitor, client);

    assertThat(palisade("get a" + asClient)).contains("secret");
  }

  private void requireOnlyMetricsAndHealth(ClusterFile.Node node, Path monitor, Path client)
      throws Exception {
    String pages = "127.0.0.1:" + admin;
    assertThat(curl(monitor, pages + "/metrics").ok()).contains("palisade_");
    assertThat(curl(monitor, "127.0.0.1:" + metrics + "/metrics").ok()).contains("palisade_");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> curl(monitor, pages + "/healthz/deep").exitCode() == 0);

    for (String page : List.of("api/get?key=a", "api/range", "feed")) {
      assertThat(curl(monitor, pages + "/console/" + page).text()).contains("403");
      assertThat(curl(monitor, pages + "/console/" + page + " -H Authorization:Bearer\\ x").text())
          .contains("403");
    }
    String read = "/v3/kv/range -d '{\"key\":\"YQ==\"}'";
    assertThat(curl(monitor, "127.0.0.1:" + metrics + read).text()).contains("405");
    assertThat(curl(client, node.etcdEndpoint().orElseThrow() + read).ok()).contains("c2VjcmV0");
    for (String port :
        List.of(node.etcdEndpoint().orElseThrow(), node.clientEndpoint(), node.peerEndpoint())) {
      assertThat(
              curl(monitor, port + read + " --insecure --write-out 'status %{http_code}'").text())
          .contains("status 000");
    }
    Run delete =
        Run.in(folder)
            .palisade(
                "del",
                "a",
                "--timeout=2s",
                "--endpoints=" + node.clientEndpoint(),
                "--tls-ca=" + monitor.resolve("ca.crt"),
                "--tls-cert=" + monitor.resolve("tls.crt"),
                "--tls-key=" + monitor.resolve("tls.key"));
    assertThat(delete.exitCode()).isNotZero();
  }

  private void render() throws Exception {
    Outcome.ofScript(
            "cd '%s'; HOME=\"$PWD\" KUBECONFIG=none helm template store '%s' --set 'monitoring.serviceMonitor=true,tls.extraHosts={127.0.0.1}' >objects.yaml"
                .formatted(folder, Containers.REPOSITORY.resolve("docs/deploy/chart")))
        .ok();
    new YAMLMapper()
        .readerFor(JsonNode.class)
        .<JsonNode>readValues(Files.readString(folder.resolve("objects.yaml")))
        .forEachRemaining(
            each ->
                rendered.put(
                    each.path("kind").asString() + " " + each.at("/metadata/name").asString(),
                    each));
  }

  private void mountVolumes() throws Exception {
    for (JsonNode volume : object("StatefulSet store").at("/spec/template/spec/volumes")) {
      String name = volume.path("name").asString();
      for (JsonNode source : volume.findValues("secret")) {
        String secret = source.path(source.has("name") ? "name" : "secretName").asString();
        if (!source.has("items")) {
          mount(secret, name);
        }
        for (JsonNode item : source.path("items")) {
          write(secret, item.path("key").asString(), name + "/" + item.path("path").asString());
        }
      }
    }
  }

  private void mount(String secret, String into) throws Exception {
    for (String key : object("Secret " + secret).path("data").propertyNames()) {
      write(secret, key, into + "/" + key);
    }
  }

  private void write(String secret, String key, String path) throws Exception {
    Path file = folder.resolve(path);
    Files.createDirectories(file.getParent());
    Files.write(
        file,
        Base64.getDecoder().decode(object("Secret " + secret).path("data").path(key).asString()));
  }

  private JsonNode object(String kindAndName) {
    return Objects.requireNonNull(rendered.get(kindAndName), kindAndName);
  }

  private static Outcome curl(Path holder, String request) throws Exception {
    return Outcome.ofScript(
        "set -f; cd '%s'; curl -qsSf --noproxy '*' -m 30 --cacert ca.crt --cert tls.crt --key tls.key https://%s"
            .formatted(holder, request));
  }

  private String palisade(String line) {
    Run run = Run.in(folder).palisade(line.split(" ", -1));
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run.out();
  }
}
