package dev.palisade.kv.backup.targets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.palisade.internal.tls.CertificateName;
import dev.palisade.internal.tls.issue.CertificateAuthority;
import dev.palisade.internal.tls.issue.Subject;
import dev.palisade.kv.backup.archive.Archive;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.SdkPlugin;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;

/**
 * What a bucket is asked, and what its answers mean, with a server whose answers the test writes.
 */
@Timeout(120)
class BucketTargetTest {
  private static final Map<String, String> KEYS =
      Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "secret");
  private static final InetSocketAddress LOOPBACK = new InetSocketAddress("127.0.0.1", 0);
  private static final byte[] ABC = {'a', 'b', 'c'};

  @TempDir Path folder;
  private final List<HttpExchange> requests = new CopyOnWriteArrayList<>();
  private final HttpServer server = HttpServer.create(LOOPBACK, 0);
  private volatile HttpHandler handler = request -> answer(request, 200, "");

  BucketTargetTest() throws IOException {
    serve(server);
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void aPutCarriesTheChecksumThatObjectLockDemands() throws IOException {
    open("").put("log/a", ABC);

    assertThat(requests.getLast().getRequestURI()).hasPath("/bucket/p/log/a");
    assertThat(requests.getLast().getRequestHeaders().getFirst("Content-MD5"))
        .isEqualTo("kAFQmDzST7DWlj99KOF/cg==");
  }

  @Test
  void theWarmUpSendsNothing() {
    open("").warmUp();

    assertThat(requests).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "403, QuotaExceeded, ''",
    "400, XMinioAdminBucketQuotaExceeded, Bucket quota exceeded",
    "507, XMinioStorageFull, ''",
    "403, AccessDenied, 'Cannot upload files, storage cap exceeded.'"
  })
  void aFullBucketSaysSo(int status, String code, String message) {
    refuse(status, code, message);

    assertThatThrownBy(() -> open("").put("log/a", new byte[2 << 20]))
        .isInstanceOf(Archive.FullException.class);
  }

  @ParameterizedTest
  @CsvSource({
    "AccessDenied, refused",
    "PathStyleDomainForbidden, addressing=virtual",
    "ExpiredToken, credentials-file"
  })
  void anotherRefusalSaysWhatToDo(String code, String advice) {
    refuse(403, code, "refused");

    assertThatThrownBy(() -> open("").put("log/a", ABC))
        .isExactlyInstanceOf(IOException.class)
        .hasMessageContaining(advice);
  }

  @Test
  void anInternalErrorMeansFullOnlyForAPutToSeaweedFs() {
    refuse(500, "InternalError", "");
    assertThatThrownBy(() -> open("").put("log/a", ABC)).isExactlyInstanceOf(IOException.class);

    HttpHandler failing = handler;
    handler =
        request -> {
          request.getResponseHeaders().add("Server", "SeaweedFS 30GB 4.18");
          failing.handle(request);
        };
    assertThatThrownBy(() -> open("").put("log/a", ABC)).isInstanceOf(Archive.FullException.class);
    assertThatThrownBy(() -> open("").get("log/a")).isExactlyInstanceOf(IOException.class);
  }

  @Test
  void aMissingObjectCanBeDeletedButNotRead() throws IOException {
    refuse(404, "NoSuchKey", "");
    ArchiveTarget target = open("");

    target.delete("log/a");
    assertThatThrownBy(() -> target.get("log/a")).isInstanceOf(Archive.DamagedException.class);
  }

  @Test
  void aListingAsksOnlyForWhatItLacksAndPassesEmptyPages() throws IOException {
    handler =
        request -> {
          String query = request.getRequestURI().getQuery();
          answer(
              request,
              200,
              query.contains("token=2")
                  ? page("3", "b", "c")
                  : query.contains("token=1") ? page("2") : page("1", "a"));
        };

    assertThat(open("").list("log/", "log/", 3))
        .map(Archive.Item::name)
        .containsExactly("log/a", "log/b", "log/c");
    assertThat(requests)
        .map(request -> request.getRequestURI().getQuery().replaceAll(".*max-keys=(\\d+).*", "$1"))
        .containsOnly("3", "2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "same"})
  void aListingThatCannotContinueFails(String token) {
    handler = request -> answer(request, 200, page(token, "a"));

    assertThatThrownBy(() -> open("").list("log/", "log/", 9))
        .hasMessageContaining("cannot continue");
  }

  @Test
  void aListingThatSeaweedFsEndsEarlyContinuesWithTheVersions() throws IOException {
    String version = "<Version><Key>p/log/%s</Key><Size>1</Size><IsLatest>%b</IsLatest></Version>";
    handler =
        request -> {
          request.getResponseHeaders().add("Server", "SeaweedFS 30GB 4.18");
          String query = request.getRequestURI().getQuery();
          if (query.contains("versioning")) {
            answer(request, 200, "<Result><Status>Enabled</Status></Result>");
          } else if (query.contains("versions")) {
            answer(
                request,
                200,
                "<Result>"
                    + version.formatted("c", false)
                    + version.formatted("d", true)
                    + "</Result>");
          } else {
            answer(request, 200, page("", "a", "b").replace("true", "false"));
          }
        };

    assertThat(open("").list("log/", "log/b", 3)).map(Archive.Item::name).containsExactly("log/d");
  }

  @Test
  void aPutThatIsNeverAnsweredIsOvertaken() throws IOException {
    handler =
        request -> {
          if (requests.size() > 1) {
            answer(request, 200, "");
          }
        };

    open("").put("log/a", ABC);

    assertThat(requests).hasSizeGreaterThan(1);
  }

  @Test
  void renewedCredentialsSignTheNextRequest() throws IOException {
    String form = "[default]\naws_access_key_id=%s\naws_secret_access_key=s\n";
    Path file = Files.writeString(folder.resolve("keys"), form.formatted("old"));
    ArchiveTarget target = open("&credentials-file=" + file);
    Files.writeString(file, form.formatted("new"));
    target.put("log/a", ABC);
    Files.writeString(file, "");
    target.put("log/b", ABC);

    assertThat(requests)
        .allMatch(
            request ->
                String.valueOf(request.getRequestHeaders().getFirst("Authorization"))
                    .contains("=new/"));
    refuse(400, "ExpiredToken", "");
    assertThatThrownBy(() -> target.put("log/c", ABC)).hasMessageContaining(file + " lacks");
  }

  @ParameterizedTest
  @CsvSource({
    "'', https://localhost:1/bucket/a",
    "&addressing=virtual, https://bucket.localhost:1/a"
  })
  void theBucketIsInThePathOrInTheHostName(String option, String url) throws IOException {
    S3Address address =
        S3Address.parse("s3://bucket?region=r&endpoint=https://localhost:1" + option);
    List<URI> asked = new ArrayList<>();
    ExecutionInterceptor spy =
        new ExecutionInterceptor() {
          @Override
          public void onExecutionFailure(
              Context.FailedExecution failed, ExecutionAttributes attributes) {
            asked.add(failed.httpRequest().orElseThrow().getUri());
          }
        };
    SdkPlugin plugin =
        client -> client.overrideConfiguration(settings -> settings.addExecutionInterceptor(spy));
    GetObjectRequest get =
        GetObjectRequest.builder()
            .bucket("bucket")
            .key("a")
            .overrideConfiguration(
                dry -> dry.putExecutionAttribute(S3Clients.DRY_RUN, true).addPlugin(plugin))
            .build();

    try (S3Client client =
        S3Clients.open(address, BucketCredentials.of(address, KEYS), KEYS, false)) {
      assertThatThrownBy(() -> client.getObject(get)).hasMessageContaining("dry run");
    }
    assertThat(asked).containsExactly(URI.create(url));
  }

  /** A dry run ends just before it would be sent, so these addresses get nothing. */
  @ParameterizedTest
  @CsvSource({
    "http://192.0.2.1:9000, false, refused to use http://192.0.2.1 without TLS",
    "http://[2001:db8::1]:9000, false, allow this with --insecure=true",
    "http://192.0.2.1:9000, true, dry run",
    "https://192.0.2.1:9000, false, dry run",
    "http://127.0.0.2:9000, false, dry run",
    "http://[::1]:9000, false, dry run",
    "http://localhost:9000, false, dry run"
  })
  void plainTextLeavesTheMachineOnlyIfThatIsAllowed(String endpoint, boolean isInsecure, String end)
      throws IOException {
    S3Address address = S3Address.parse("s3://bucket?region=r&endpoint=" + endpoint);
    GetObjectRequest get =
        GetObjectRequest.builder()
            .bucket("bucket")
            .key("a")
            .overrideConfiguration(dry -> dry.putExecutionAttribute(S3Clients.DRY_RUN, true))
            .build();

    try (S3Client client =
        S3Clients.open(address, BucketCredentials.of(address, KEYS), KEYS, isInsecure)) {
      assertThatThrownBy(() -> client.getObject(get)).hasMessageContaining(end);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "s3://b--usw2-az1--x-s3/p, directory bucket",
    "s3://bucket?endpoint=http://127.0.0.1&addressing=virtual, host name",
    "s3://a.b?addressing=virtual, hyphens",
    "s3://bucket?ca-file=ca.pem, ca-file=/PATH"
  })
  void anAddressThatCannotWorkIsRefused(String address, String reason) {
    assertThatThrownBy(() -> S3Address.parse(address)).hasMessageContaining(reason);
  }

  @Test
  void aPrivateCaIsTrustedOnlyIfItIsNamed() throws Exception {
    var validity = CertificateAuthority.Validity.from(Instant.now(), Duration.ofDays(1));
    CertificateAuthority ca = CertificateAuthority.create(1, validity);
    HttpsServer secure =
        secureServer(
            ca.issue(new Subject(CertificateName.ofNode(1, 1), List.of("127.0.0.1")), validity));
    Path file = Files.write(folder.resolve("ca.der"), ca.certificate().getEncoded());
    String address =
        "s3://bucket?region=r&endpoint=https://127.0.0.1:" + secure.getAddress().getPort();
    try {
      assertThatThrownBy(() -> ArchiveTarget.open(address, KEYS).put("a", ABC))
          .hasMessageContaining("add ca-file=");
      ArchiveTarget.open(address + "&ca-file=" + file, KEYS).put("b", ABC);
      ArchiveTarget.open(address, withBundle(file)).put("c", ABC);
      Path useless = Files.writeString(folder.resolve("useless.pem"), "no certificate");
      ArchiveTarget ignoring = ArchiveTarget.open(address, withBundle(useless));
      assertThatThrownBy(() -> ignoring.put("d", ABC)).hasMessageContaining("add ca-file=");

      assertThat(requests)
          .map(request -> request.getRequestURI().getPath())
          .containsOnly("/bucket/b", "/bucket/c");
    } finally {
      secure.stop(0);
    }
  }

  private static Map<String, String> withBundle(Path file) {
    Map<String, String> variables = new HashMap<>(KEYS);
    variables.put("AWS_CA_BUNDLE", file.toString());
    return variables;
  }

  private HttpsServer secureServer(CertificateAuthority.Issued own) throws Exception {
    char[] password = {'x'};
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setKeyEntry("own", own.key(), password, new Certificate[] {own.certificate()});
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, password);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    HttpsServer secure = HttpsServer.create(LOOPBACK, 0);
    secure.setHttpsConfigurator(new HttpsConfigurator(context));
    serve(secure);
    return secure;
  }

  private void serve(HttpServer on) {
    on.createContext(
        "/",
        request -> {
          request.getRequestBody().readAllBytes();
          requests.add(request);
          handler.handle(request);
        });
    on.start();
  }

  private ArchiveTarget open(String options) {
    return ArchiveTarget.open(
        "s3://bucket/p?region=r&endpoint=http://127.0.0.1:"
            + server.getAddress().getPort()
            + options,
        KEYS);
  }

  private void refuse(int status, String code, String message) {
    String xml = "<Error><Code>%s</Code><Message>%s</Message></Error>".formatted(code, message);
    handler = request -> answer(request, status, xml);
  }

  private static String page(String next, String... names) {
    return "<ListBucketResult><IsTruncated>true</IsTruncated>"
        + Stream.of(names)
            .map("<Contents><Key>p/log/%s</Key><Size>1</Size></Contents>"::formatted)
            .collect(Collectors.joining())
        + "<NextContinuationToken>%s</NextContinuationToken></ListBucketResult>".formatted(next);
  }

  private static void answer(HttpExchange request, int status, String body) throws IOException {
    try (request) {
      request.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
      request.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
    }
  }
}
