package dev.palisade.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.palisade.cli.Repository;
import dev.palisade.cli.Run;
import dev.palisade.cli.local.FreePorts;
import dev.palisade.client.FencedException;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.WriteOptions;
import dev.palisade.internal.tls.Tls;
import dev.palisade.internal.tls.TlsFiles;
import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The command and the Java client against three members under {@code palisade etcd}. */
@Tag("slow")
@Timeout(600)
class ToolsOnTheEtcdPortIT {
  @TempDir private Path folder = Path.of("");
  private final List<Process> members = new ArrayList<>();
  private final List<String> urls = new ArrayList<>();

  @AfterEach
  void stop() throws InterruptedException {
    for (Process member : members) {
      member.destroyForcibly().waitFor();
    }
  }

  @Test
  void theyWorkWithCertificatesThatHaveNoUri() throws Exception {
    start();
    awaitSuccess("health");

    for (String url : urls) { // Two of them redirect.
      try (PalisadeClient client =
          PalisadeClient.builder()
              .endpoints(url)
              .timeout(Duration.ofMinutes(1))
              .tls(file("ca.crt"), file("ops.crt"), file("ops.key"))
              .build()) {
        WriteOptions stale = WriteOptions.fencedBy(client.fences().grant("job", "first"));
        client.put("k", "new", WriteOptions.fencedBy(client.fences().grant("job", "second")));
        assertThatThrownBy(() -> client.put("k", "old", stale)).isInstanceOf(FencedException.class);
      }
    }
    assertThat(palisade("top", "--times=1", "--interval=100ms")).contains("locks held 0", "second");
    assertThatTheConsoleShows("second", URI.create(palisade("console", "--print").strip()));
    awaitSuccess("snapshot", "verify", "archive", "--deep");

    callEtcd("user/add", "{\"name\":\"root\",\"password\":\"secret\"}");
    callEtcd("role/add", "{\"name\":\"root\"}");
    callEtcd("user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
    callEtcd("user/add", "{\"name\":\"guest\",\"password\":\"secret\"}");
    callEtcd("enable", "{}");
    Files.writeString(file("login"), "root:secret");
    assertThat(run("get", "k").err()).contains("principal");
    assertThat(palisade("get", "k", "--login=login")).contains("new");
    assertThat(palisade("top", "--times=1", "--interval=100ms", "--login=login"))
        .contains("locks held 0", "second");
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(
            () -> {
              palisade("get", "k", "--login=login");
              assertThat(palisade("top", "load", "--times=1", "--login=login"))
                  .contains("root@127.0.0.1:");
            });
    Files.writeString(file("guest"), "guest:secret");
    for (String view : List.of("load", "locks", "prefixes")) {
      assertThat(run("top", view, "--times=1", "--login=guest").err())
          .contains("principal 'guest' lacks the verb admin");
    }
  }

  private void callEtcd(String method, String json) throws Exception {
    try (Tls tls =
            Tls.openForClient(TlsFiles.of(file("ca.crt"), file("ops.crt"), file("ops.key")));
        HttpClient http = HttpClient.newBuilder().sslContext(tls.toPages()).build()) {
      HttpRequest call =
          HttpRequest.newBuilder(URI.create(urls.getFirst() + "/v3/auth/" + method))
              .POST(HttpRequest.BodyPublishers.ofString(json))
              .build();
      assertThat(http.send(call, BodyHandlers.ofString()).body()).contains("\"header\"");
    }
  }

  private void assertThatTheConsoleShows(String text, URI console) throws Exception {
    try (Tls tls = Tls.openForClient(TlsFiles.of(file("ca.crt"), null, null));
        HttpClient browser =
            HttpClient.newBuilder()
                .sslContext(tls.toPages())
                .cookieHandler(new CookieManager())
                .build()) {
      HttpRequest feed = HttpRequest.newBuilder(console.resolve("feed")).build();
      assertThat(browser.send(feed, BodyHandlers.discarding()).statusCode()).isEqualTo(403);
      browser.send(HttpRequest.newBuilder(console).build(), BodyHandlers.discarding());
      try (Stream<String> lines = browser.send(feed, BodyHandlers.ofLines()).body()) {
        assertThat(lines.anyMatch(line -> line.contains('"' + text + '"'))).isTrue();
      }
    }
  }

  private void start() throws Exception {
    String leaf =
        " -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=clientAuth";
    certificate("ca", "");
    certificate("ops", leaf);
    certificate("node", leaf + ",serverAuth -addext subjectAltName=IP:127.0.0.1");
    Path archive = Files.createDirectory(file("archive"));
    List<String> free =
        FreePorts.choose(6, new Random()).stream()
            .map(port -> "https://127.0.0.1:" + port)
            .toList();
    List<String> peers = free.subList(0, 3);
    urls.addAll(free.subList(3, 6));
    for (int i = 0; i < 3; i++) {

      String flags =
          """
          etcd --name=m%d --listen-client-urls=%s --advertise-client-urls=%<s
          --listen-peer-urls=%s --initial-advertise-peer-urls=%<s --initial-cluster=m0=%s,m1=%s,m2=%s
          --cert-file=node.crt --key-file=node.key --trusted-ca-file=ca.crt --client-cert-auth
          --peer-cert-file=node.crt --peer-key-file=node.key --peer-trusted-ca-file=ca.crt
          """
              .formatted(i, urls.get(i), peers.get(i), peers.get(0), peers.get(1), peers.get(2));
      ProcessBuilder member = program(Repository.launcher().toString(), flags);
      member.environment().put("PALISADE_BACKUP_TO", archive.toString());
      members.add(member.start());
    }
  }

  private void certificate(String name, String more) throws InterruptedException {
    String flags =
        "req -x509 -newkey rsa:2048 -nodes -subj /CN=%s -keyout %<s.key -out %<s.crt"
            .formatted(name);
    try {
      assertThat(program("openssl", flags + more).start().waitFor()).as("OpenSSL 3").isZero();
    } catch (IOException missing) {
      abort("openssl is not installed");
    }
  }

  private ProcessBuilder program(String name, String flags) {
    List<String> words = new ArrayList<>(List.of(flags.strip().split("\\s+", -1)));
    words.addFirst(name);
    return new ProcessBuilder(words)
        .directory(folder.toFile())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(file("log").toFile()));
  }

  private Run run(String... args) {
    return Run.in(folder)
        .with("PALISADE_ENDPOINTS", String.join(",", urls))
        .with("PALISADE_TLS_CA", "ca.crt")
        .with("PALISADE_TLS_CERT", "ops.crt")
        .with("PALISADE_TLS_KEY", "ops.key")
        .palisade(
            Stream.concat(Stream.of(args), Stream.of("--timeout=30s")).toArray(String[]::new));
  }

  private String palisade(String... args) throws IOException {
    Run run = run(args);
    assertThat(run.exitCode()).as("%s%n%s", run, Files.readString(file("log"))).isZero();
    return run.out();
  }

  private void awaitSuccess(String... args) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> palisade(args));
  }

  private Path file(String name) {
    return folder.resolve(name);
  }
}
