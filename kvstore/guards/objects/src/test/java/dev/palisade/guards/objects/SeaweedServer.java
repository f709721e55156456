package dev.palisade.guards.objects;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.SignedRequest;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/** SeaweedFS as an S3 server for tests, on the loopback interface. It wants signed requests. */
public final class SeaweedServer implements AutoCloseable {
  private static final String IDENTITIES =
      """
      {"identities": [{"name": "guard", "actions": ["Admin", "Read", "Write", "List"],
        "credentials": [{"accessKey": "guard", "secretKey": "only-for-tests"}]}]}
      """;

  private final HttpClient http = HttpClient.newHttpClient();
  private final Process process;
  private final int port;

  private SeaweedServer(Process process, int port) {
    this.process = process;
    this.port = port;
  }

  /** Starts a server with an empty bucket. Where none is installed, the test is skipped. */
  public static SeaweedServer start(Path folder) throws IOException {
    String weed = program().orElseGet(() -> abort("no weed on the PATH: install SeaweedFS"));
    List<String> command = new ArrayList<>(List.of(weed, "server", "-filer", "-s3"));
    command.addAll(List.of("-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false"));
    command.addAll(List.of("-master.volumeSizeLimitMB=16", "-volume.max=32", "-dir=" + folder));
    command.add("-s3.config=" + Files.writeString(folder.resolve("s3.json"), IDENTITIES));
    command.add("-s3.port.iceberg=0");
    command.add("-s3.localSocket=" + folder.resolve("s3.sock"));
    command.add("-filer.localSocket=" + folder.resolve("filer.sock"));
    List<Integer> ports = freePorts(8);
    int next = 0;
    for (String part : List.of("s3", "filer", "volume", "master")) {
      command.add("-" + part + ".port=" + ports.get(next++));
      command.add("-" + part + ".port.grpc=" + ports.get(next++));
    }
    Path log = folder.resolve("log");
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
    // It would take credentials and settings from the environment.
    builder.environment().clear();
    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    SeaweedServer server = new SeaweedServer(process, ports.get(0));
    try {
      await("SeaweedFS creates a bucket")
          .atMost(Duration.ofSeconds(120))
          .failFast(() -> !process.isAlive())
          .ignoreExceptionsInstanceOf(IOException.class)
          .until(() -> server.send("PUT", "/bucket").statusCode() == 200);
    } catch (RuntimeException failure) {
      server.close();
      throw new IllegalStateException("SeaweedFS did not start: " + Files.readString(log), failure);
    }
    return server;
  }

  static boolean isInstalled() {
    return program().isPresent();
  }

  private static Optional<String> program() {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .map(folder -> Path.of(folder, "weed").toAbsolutePath())
        .filter(Files::isExecutable)
        .map(Path::toString)
        .findFirst();
  }

  private static List<Integer> freePorts(int count) throws IOException {
    List<ServerSocket> sockets = new ArrayList<>();
    try {
      while (sockets.size() < count) {
        sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
      }
      return sockets.stream().map(ServerSocket::getLocalPort).toList();
    } finally {
      for (ServerSocket socket : sockets) {
        socket.close();
      }
    }
  }

  /** The URL of a path that is already encoded. */
  public URI url(String path) {
    return URI.create("http://127.0.0.1:" + port + path);
  }

  public long pid() {
    return process.pid();
  }

  /** A signed request without a body. */
  HttpResponse<String> send(String method, String path) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(url(path))
            .timeout(Duration.ofSeconds(60))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .build();
    return http.send(sign(request), HttpResponse.BodyHandlers.ofString());
  }

  /** Signature Version 4, with the signer of the AWS SDK. */
  static HttpRequest sign(HttpRequest request) {
    SdkHttpRequest unsigned =
        SdkHttpRequest.builder()
            .uri(request.uri())
            // Over plain HTTP the signer insists on hashing the body. The scheme is not signed.
            .protocol("https")
            .method(SdkHttpMethod.fromValue(request.method()))
            .headers(request.headers().map())
            .build();
    SignedRequest signed =
        AwsV4HttpSigner.create()
            .sign(
                signing ->
                    signing
                        .identity(AwsCredentialsIdentity.create("guard", "only-for-tests"))
                        .request(unsigned)
                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")
                        .putProperty(AwsV4HttpSigner.REGION_NAME, "us-east-1")
                        .putProperty(AwsV4HttpSigner.DOUBLE_URL_ENCODE, false)
                        .putProperty(AwsV4HttpSigner.NORMALIZE_PATH, false)
                        .putProperty(AwsV4HttpSigner.PAYLOAD_SIGNING_ENABLED, false));
    HttpRequest.Builder copy = HttpRequest.newBuilder(request, (name, value) -> true);
    for (String name : List.of("Authorization", "X-Amz-Date", "X-Amz-Content-Sha256")) {
      copy.header(name, signed.request().firstMatchingHeader(name).orElseThrow());
    }
    return copy.build();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
