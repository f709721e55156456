package dev.palisade.kv.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.http.Page;
import dev.palisade.kv.http.Routes;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.jobs.Jobs;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class AdminPortTest {
  /** Much more than the buffers of the operating system hold. */
  private static final long FLOOD_BYTES = 256 << 20;

  private final SampleNode node = new SampleNode();
  private final HttpClient client = HttpClient.newHttpClient();
  private final CountDownLatch goOn = new CountDownLatch(1);
  private final AtomicLong flooded = new AtomicLong();
  private final CompletableFuture<@Nullable IOException> floodEnd = new CompletableFuture<>();
  private AdminPort port;
  private Scrapes scrapes;

  @BeforeEach
  void open() throws IOException {
    HttpListener listener =
        new HttpListener(
            InetSocketAddress.createUnresolved("127.0.0.1", 0), null, Jobs.withoutNode());
    scrapes = new Scrapes(Enum::name, listener::queues, Jobs.withoutNode());
    port = new AdminPort(listener, scrapes, _ -> Optional.empty());
    port.start(this::addStreams);
    scrapes.show(node);
  }

  @AfterEach
  void close() {
    port.close();
    scrapes.close();
    client.close();
  }

  @Test
  void aReadyNodeAnswersOkAndSaysWhatItChecked() throws Exception {
    HttpResponse<String> ready = get("/readyz");
    assertThat(ready.statusCode()).isEqualTo(200);
    assertThat(ready.body()).contains("[+] leader: n1 leads term 4\n").endsWith("\nok\n");
    assertThat(get("/livez").body()).contains("[+] thread-replica: runs\n");
  }

  @Test
  void aNodeThatIsNotReadyNamesTheCheckThatFailed() throws Exception {
    node.leader = null;
    HttpResponse<String> ready = get("/readyz");
    assertThat(ready.statusCode()).isEqualTo(503);
    assertThat(ready.body()).contains("[-] leader: no leader is known").endsWith("\nfailed\n");
    assertThat(get("/livez").statusCode()).isEqualTo(200);
  }

  @Test
  void aSlowDiskKeepsClientsAwayOnlyIfItStandsOutOrHangs() throws Exception {
    node.diskMicros = 31_000_000;
    assertThat(get("/readyz").body()).contains("[-] disk: ");
    node.diskMicros = 3_000_000;
    assertThat(get("/readyz").statusCode()).isEqualTo(200);
    node.slowDisk = new NodeId(1);
    assertThat(get("/readyz").body()).contains("[-] disk: ");
  }

  @Test
  void theDeepCheckAlsoWritesAndReads() throws Exception {
    assertThat(get("/healthz/deep").body())
        .contains("[+] leader: ", "[+] canary: a write and a linearizable read took 3.1 ms\nok\n");
    node.canaryPasses = false;
    assertThat(get("/healthz/deep").statusCode()).isEqualTo(503);
    assertThat(get("/readyz").statusCode()).isEqualTo(200);
  }

  @Test
  void aNodeThatStartsIsAliveAndNotReadyAndHasMetrics() throws Exception {
    scrapes.show(null);
    assertThat(get("/livez").statusCode()).isEqualTo(200);
    assertThat(get("/readyz").statusCode()).isEqualTo(503);
    assertThat(get("/metrics").body())
        .contains("process_start_time_seconds", "jvm_memory_used_bytes")
        .doesNotContain("palisade_");
  }

  @Test
  void prometheusGetsTheFormatThatItAsksFor() throws Exception {
    assertThat(get("/metrics").body()).contains("\npalisade_raft_term 4.0\n");
    HttpRequest binary =
        request("/metrics")
            .header(
                "Accept",
                "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;"
                    + "encoding=delimited")
            .build();
    HttpResponse<byte[]> answer = client.send(binary, HttpResponse.BodyHandlers.ofByteArray());
    assertThat(answer.headers().firstValue("Content-Type").orElseThrow())
        .startsWith("application/vnd.google.protobuf");
  }

  @Test
  void otherPagesAndMethodsAreRefused() throws Exception {
    assertThat(get("/secrets").statusCode()).isEqualTo(404);
    HttpRequest post =
        request("/metrics").POST(HttpRequest.BodyPublishers.ofString("x".repeat(1_000))).build();
    assertThat(client.send(post, HttpResponse.BodyHandlers.ofString()).statusCode()).isEqualTo(405);
  }

  @Test
  void clientsThatSendRubbishOrNothingDisturbNobodyElse() throws Exception {
    List<Socket> bad = new ArrayList<>();
    try {
      for (int i = 0; i < 40; i++) {
        bad.add(connect(i % 2 == 0 ? "\u0000\u0001\r\n\r\n" : "GET /metrics HTTP/1.1\r\nA: b"));
      }
      assertThat(get("/readyz").statusCode()).isEqualTo(200);
    } finally {
      for (Socket socket : bad) {
        socket.close();
      }
    }
  }

  /** The limits are reached several times over, from the address that the probes come from. */
  @Test
  void probesAreAnsweredWhateverConnectionsOthersHoldOpen() throws Exception {
    List<Socket> held = new ArrayList<>();
    try {
      for (int i = 0; i < 200; i++) {
        held.add(connect(List.of("", "GET /livez HT", "GET /stream HTTP/1.1\r\n\r\n").get(i % 3)));
        if (i % 20 == 0) {
          assertThat(get("/livez").statusCode()).as("beside %d", i).isEqualTo(200);
        }
      }
      assertThat(get("/livez").statusCode()).isEqualTo(200);
      assertThat(get("/metrics").statusCode()).isEqualTo(200);
    } finally {
      for (Socket socket : held) {
        socket.close();
      }
    }
  }

  @Test
  void streamsOfEventsAreNotClosedForShortRequests() throws Exception {
    List<Socket> held = new ArrayList<>();
    try (Socket stream = connect("GET /stream HTTP/1.1\r\n\r\n")) {
      stream.setSoTimeout(20_000);
      BufferedReader lines =
          new BufferedReader(
              new InputStreamReader(stream.getInputStream(), StandardCharsets.ISO_8859_1));
      assertThat(lines.readLine()).startsWith("HTTP/1.1 200");
      for (int i = 0; i < 2 * HttpListener.MOST_REQUESTS; i++) {
        held.add(connect(""));
      }
      assertThat(get("/livez").statusCode()).isEqualTo(200);
      goOn.countDown();
      assertThat(lines.lines()).contains("data: last");
    } finally {
      for (Socket socket : held) {
        socket.close();
      }
    }
  }

  @Test
  void beyondTheLimitTheAddressWithTheMostStreamsLosesItsOldest() throws Exception {
    List<Socket> streams = new ArrayList<>();
    try {
      streams.add(openStream("127.0.0.2"));
      for (int i = 0; i < HttpListener.MOST_STREAMS; i++) {
        streams.add(openStream("127.0.0.1"));
      }
      assertThat(rest(streams.get(1))).doesNotContain("data: last");
      goOn.countDown();
      assertThat(rest(streams.getFirst())).contains("data: last");
      assertThat(rest(streams.getLast())).contains("data: last");
    } finally {
      for (Socket socket : streams) {
        socket.close();
      }
    }
  }

  private Socket openStream(String from) throws IOException {
    Socket socket = connect("GET /stream HTTP/1.1\r\n\r\n", from);
    socket.setSoTimeout(20_000); // Less than the time after which every stream ends.
    assertThat(socket.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
    return socket;
  }

  private static String rest(Socket of) throws IOException {
    return new String(of.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
  }

  @Test
  @Tag("long")
  void aClientThatSendsNothingIsDisconnected() throws Exception {
    try (Socket silent = connect("GET /livez HTTP/1.1\r\n")) {
      silent.setSoTimeout(30_000);
      assertThat(silent.getInputStream().read()).isEqualTo(-1);
    }
  }

  /** The rest stays with the node, which must not keep it in memory. */
  @Test
  void aStreamThatNobodyReadsWaitsAndEndsWithItsConnection() throws Exception {
    try (Socket silent = connect("GET /flood HTTP/1.1\r\n\r\n")) {
      AtomicLong before = new AtomicLong();
      Awaitility.await("it waits")
          .pollInterval(Duration.ofMillis(200))
          .until(() -> flooded.get() > 0 && before.getAndSet(flooded.get()) == flooded.get());
      assertThat(flooded.get()).isLessThan(FLOOD_BYTES);
    }
    assertThat(floodEnd.get(20, TimeUnit.SECONDS)).isInstanceOf(IOException.class);
  }

  @Test
  void aHeadGetsOnlyTheHeaders() throws Exception {
    try (Socket socket = connect("HEAD /livez HTTP/1.1\r\n\r\n")) {
      socket.setSoTimeout(20_000);
      assertThat(rest(socket)).contains("200 OK\r\n", "Content-Length: ").endsWith("\r\n\r\n");
    }
  }

  @Test
  void onlyTheFirstRequestOfAConnectionIsAnsweredHoweverManyFollow() throws Exception {
    try (Socket socket =
        connect("GET /livez HTTP/1.1\r\n\r\n" + "GET / HTTP/1.1\r\n\r\n".repeat(100))) {
      socket.setSoTimeout(20_000);
      assertThat(rest(socket))
          .containsOnlyOnce("HTTP/1.1")
          .contains("\r\nCache-Control: no-store\r\nConnection: close\r\n")
          .endsWith("\nok\n");
    }
  }

  @Test
  void aScrapeThatIsAnsweredMakesRoomForTheNext() throws Exception {
    for (int i = 0; i <= AdminPort.MOST_SCRAPES; i++) {
      assertThat(get("/healthz/deep").statusCode()).isEqualTo(200);
    }
  }

  @Test
  void aMalformedRequestIsRefused() throws Exception {
    for (String bad :
        List.of(
            "GET\r\n\r\n",
            "GET /%%% HTTP/1.1\r\n\r\n",
            "GET / HTTP/1.1\r\nA: " + "b".repeat(16 << 10) + "\r\n\r\n")) {
      try (Socket socket = connect(bad)) {
        socket.setSoTimeout(20_000);
        assertThat(socket.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 400");
      }
    }
  }

  private void addStreams(Routes routes) {
    routes.at("/stream", _ -> Page.stream(this::streamLater));
    routes.at("/flood", _ -> Page.stream(this::flood));
  }

  private void streamLater(OutputStream body) throws IOException, InterruptedException {
    goOn.await();
    body.write("data: last\n\n".getBytes(StandardCharsets.ISO_8859_1));
  }

  private void flood(OutputStream body) {
    try {
      while (flooded.get() < FLOOD_BYTES) {
        body.write(new byte[1 << 10]);
        flooded.addAndGet(1 << 10);
      }
      floodEnd.complete(null);
    } catch (IOException e) {
      floodEnd.complete(e);
    }
  }

  private Socket connect(String sent) throws IOException {
    return connect(sent, "127.0.0.1");
  }

  private Socket connect(String sent, String from) throws IOException {
    String[] hostPort = port.endpoint().split(":");
    Socket socket =
        new Socket(hostPort[0], Integer.parseInt(hostPort[1]), InetAddress.getByName(from), 0);
    socket.getOutputStream().write(sent.getBytes(StandardCharsets.ISO_8859_1));
    return socket;
  }

  private HttpResponse<String> get(String page) throws IOException, InterruptedException {
    return client.send(request(page).build(), HttpResponse.BodyHandlers.ofString());
  }

  private HttpRequest.Builder request(String page) {
    return HttpRequest.newBuilder(URI.create("http://" + port.endpoint() + page))
        .timeout(Duration.ofSeconds(60));
  }
}
