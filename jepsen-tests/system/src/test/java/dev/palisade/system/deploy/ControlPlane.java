package dev.palisade.system.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.cli.local.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A real kube-apiserver on the loopback address, with etcd and controllers if it needs them. */
public final class ControlPlane {
  private static final String ETCD =
      """
      exec etcd --data-dir etcd --unsafe-no-fsync --listen-client-urls %1$s \
        --advertise-client-urls %1$s --listen-peer-urls %2$s --initial-advertise-peer-urls %2$s \
        --initial-cluster default=%2$s
      """;

  private static final String API_SERVER =
      """
      exec kube-apiserver --etcd-servers %s --bind-address 127.0.0.1 --secure-port %d \
        --advertise-address 127.0.0.1 --endpoint-reconciler-type none \
        --tls-cert-file tls.crt --tls-private-key-file tls.key --token-auth-file tokens.csv \
        --service-account-key-file tls.key --service-account-signing-key-file tls.key \
        --service-account-issuer https://127.0.0.1 --service-cluster-ip-range 198.19.1.0/24 \
        --disable-admission-plugins ServiceAccount,TaintNodesByCondition
      """;

  private static final String CONTROLLERS =
      """
      exec kube-controller-manager --kubeconfig kubeconfig --secure-port 0 --leader-elect=false \
        --controllers replicaset,statefulset,endpointslice,garbagecollector,pvc-protection \
        --controllers persistentvolume-binder
      """;

  private final Path folder;
  private final String token = UUID.randomUUID().toString();
  private final List<Integer> ports = FreePorts.choose(3, new Random());
  private final String address = "https://127.0.0.1:" + ports.getFirst();
  private final List<Process> processes = new ArrayList<>();
  private final HttpClient http;

  /** Skips the test if a program is missing. */
  ControlPlane(Path folder) throws IOException, InterruptedException, GeneralSecurityException {
    this(folder, "kube-controller-manager", "kube-scheduler", "etcd");
  }

  /** A control plane that will only {@link #startTheApiServer}. */
  public static ControlPlane withoutEtcd(Path folder)
      throws IOException, InterruptedException, GeneralSecurityException {
    return new ControlPlane(folder, new String[0]);
  }

  private ControlPlane(Path folder, String... morePrograms)
      throws IOException, InterruptedException, GeneralSecurityException {
    Outcome.assumeInstalled("kube-apiserver", "kubectl", "openssl");
    Outcome.assumeInstalled(morePrograms);
    this.folder = folder;
    Outcome.ofScript(
            """
            cd '%s'
            openssl req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=kubernetes \
              -addext subjectAltName=IP:127.0.0.1 -keyout tls.key -out tls.crt
            echo %s,admin,1,system:masters >tokens.csv
            """
                .formatted(folder, token))
        .ok();
    writeKubeconfig(folder.resolve("kubeconfig"), "default");
    KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null, null);
    try (InputStream in = Files.newInputStream(folder.resolve("tls.crt"))) {
      trusted.setCertificateEntry(
          "server", CertificateFactory.getInstance("X.509").generateCertificate(in));
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, trust.getTrustManagers(), null);
    http = HttpClient.newBuilder().sslContext(tls).build();
  }

  void start() throws IOException {
    String etcd = "http://127.0.0.1:" + ports.get(1);
    launch(ETCD.formatted(etcd, "http://127.0.0.1:" + ports.get(2)));
    startTheApiServer(etcd);
    launch(CONTROLLERS);
  }

  /** Starts it on the store at these URLs, and waits until it is ready. */
  public void startTheApiServer(String etcdServers) throws IOException {
    launch(API_SERVER.formatted(etcdServers, ports.getFirst()));
    await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptions()
        .untilAsserted(
            () ->
                assertThat(send("GET", "/readyz", "").statusCode())
                    .as(Files.readString(folder.resolve("log")))
                    .isEqualTo(200));
  }

  void startTheScheduler() throws IOException {
    launch("exec kube-scheduler --kubeconfig kubeconfig --secure-port 0 --leader-elect=false");
  }

  private void launch(String script) throws IOException {
    processes.add(
        Outcome.start(
            List.of("sh", "-ec", "cd '" + folder + "'\n" + script), folder.resolve("log")));
  }

  void writeKubeconfig(Path file, String namespace) throws IOException {
    Files.writeString(
        file,
        """
        apiVersion: v1
        kind: Config
        clusters: [{name: test, cluster: {server: "%s", certificate-authority: "%s"}}]
        users: [{name: test, user: {token: "%s"}}]
        contexts: [{name: test, context: {cluster: test, user: test, namespace: %s}}]
        current-context: test
        """
            .formatted(address, folder.resolve("tls.crt"), token, namespace));
  }

  /** The object at this path; one that does not exist has no name in its metadata. */
  JsonNode get(String path) throws IOException, InterruptedException {
    return JsonMapper.shared().readTree(send("GET", path, "").body());
  }

  void change(String method, String path, String json) throws IOException, InterruptedException {
    HttpResponse<String> response = send(method, path, json);
    assertThat(response.statusCode()).as(response.body()).isIn(200, 201, 404);
  }

  public HttpResponse<String> send(String method, String path, String json)
      throws IOException, InterruptedException {
    return http.send(
        HttpRequest.newBuilder(URI.create(address + path))
            .timeout(Duration.ofSeconds(60))
            .header("Authorization", "Bearer " + token)
            .header(
                "Content-Type",
                method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(json))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  public void stop() throws InterruptedException {
    http.shutdownNow();
    for (Process process : processes.reversed()) {
      process.destroyForcibly().waitFor();
    }
  }
}
