package dev.palisade.guards.requests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpContext;
import com.sun.net.httpserver.HttpServer;
import dev.palisade.client.FenceToken;
import dev.palisade.proto.kv.GetRequest;
import dev.palisade.proto.kv.GetResponse;
import dev.palisade.proto.kv.KvGrpc;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
final class RequestGuardTest {
  private static final FenceToken OLD = new FenceToken("report", 7);
  private static final FenceToken NEW = new FenceToken("report", 9);

  @TempDir private Path folder = Path.of("");

  private Path file() {
    return folder.resolve("marks");
  }

  @Test
  void aServiceThatRestartsStillRefusesAStaleToken() throws IOException {
    FenceToken odd = new FenceToken("two\nlines \\n", 3);
    try (TokenMarks marks = new TokenMarks(file())) {
      assertThat(marks.admit(OLD)).isTrue();
      assertThat(marks.admit(NEW)).isTrue();
      assertThat(marks.admit(OLD)).isFalse();
      assertThat(marks.admit(odd)).isTrue();
    }
    Files.writeString(file(), "11 repo", StandardOpenOption.APPEND); // Torn by a crash.
    for (int restart = 0; restart < 2; restart++) {
      try (TokenMarks marks = new TokenMarks(file())) {
        assertThat(marks.admit(OLD)).isFalse();
        assertThat(marks.admit(NEW)).isTrue();
        assertThat(marks.mark(odd.fence())).isEqualTo(3);
      }
    }
  }

  /** A file on a disk that fills up in the middle of the next write. */
  private static final class FileOnAFullDisk extends RandomAccessFile {
    private int room = Integer.MAX_VALUE;

    FileOnAFullDisk(Path path) throws IOException {
      super(path.toFile(), "rw");
    }

    @Override
    public void write(byte[] bytes) throws IOException {
      super.write(bytes, 0, Math.min(room, bytes.length));
      if (room < Integer.MAX_VALUE) {
        throw new IOException("No space left on device");
      }
    }
  }

  @Test
  void aTokenThatWasAdmittedAfterTheDiskWasFullIsKnownAfterARestart() throws IOException {
    List<FileOnAFullDisk> disk = new ArrayList<>();
    TokenMarks.Opener opener =
        path -> {
          disk.add(new FileOnAFullDisk(path));
          return disk.get(0);
        };
    try (TokenMarks marks = new TokenMarks(file(), opener)) {
      long next = OLD.token();
      assertThat(marks.admit(OLD)).isTrue();
      for (String written : new String[] {"3 weekly-report\n", "3 week"}) {
        disk.get(0).room = written.length();
        assertThatThrownBy(() -> marks.admit(new FenceToken("weekly-report", 3)))
            .hasMessage("No space left on device");
        disk.get(0).room = Integer.MAX_VALUE;
        assertThat(marks.admit(new FenceToken("report", ++next))).isTrue();
      }
    }
    try (TokenMarks marks = new TokenMarks(file())) {
      assertThat(marks.mark("report")).isEqualTo(9);
      assertThat(marks.mark("weekly-report")).isZero();
      assertThat(marks.admit(OLD)).isFalse();
    }
  }

  @Test
  void theInterruptOfOneRequestDoesNotKeepOthersFromBeingServed() throws IOException {
    try (TokenMarks marks = new TokenMarks(file())) {
      Thread.currentThread().interrupt();
      assertThat(marks.admit(OLD)).isTrue();
      assertThat(Thread.interrupted()).isTrue();
      assertThat(marks.admit(NEW)).isTrue();
    }
  }

  @Test
  void aWriteEndsBeforeAHigherTokenIsAdmittedAndNoneFollowsIt() throws Exception {
    ExecutorService other = Executors.newSingleThreadExecutor();
    try (TokenMarks marks = new TokenMarks(file())) {
      List<String> events = Collections.synchronizedList(new ArrayList<>());
      List<Future<?>> next = new ArrayList<>();
      boolean isOldAdmitted =
          marks.run(
              OLD,
              () -> {
                next.add(other.submit(() -> marks.run(NEW, () -> events.add("new"))));
                assertThatThrownBy(() -> next.get(0).get(200, TimeUnit.MILLISECONDS))
                    .isInstanceOf(TimeoutException.class);
                events.add("old");
              });
      next.get(0).get(30, TimeUnit.SECONDS);
      assertThat(isOldAdmitted).isTrue();
      assertThat(marks.run(OLD, () -> events.add("zombie"))).isFalse();
      assertThat(events).containsExactly("old", "new");
    } finally {
      other.shutdownNow();
    }
  }

  @Test
  void anHttpServiceRefusesAHolderThatWasReplacedAndOneWithoutAToken() throws Exception {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    AtomicInteger written = new AtomicInteger();
    try (TokenMarks marks = new TokenMarks(file())) {
      FencedHttp fenced = new FencedHttp("report", marks);
      HttpContext files =
          server.createContext(
              "/", exchange -> fenced.write(exchange, () -> written.incrementAndGet()));
      files.getFilters().add(fenced);
      server.start();
      int port = server.getAddress().getPort();
      assertThat(ask(port, TokenHeader.encode(OLD)).statusCode()).isEqualTo(204);
      assertThat(ask(port, TokenHeader.encode(NEW)).statusCode()).isEqualTo(204);
      HttpResponse<String> late = ask(port, TokenHeader.encode(OLD));
      assertThat(late.statusCode()).isEqualTo(412);
      assertThat(late.body()).isEqualTo("token 7 of fence 'report' is stale: token 9 was seen");
      for (String other : new String[] {"none", "report#", "report#x", "other#99", "%zz#1"}) {
        assertThat(ask(port, other).statusCode()).as(other).isEqualTo(412);
      }
      assertThat(written).hasValue(2);
    } finally {
      server.stop(0);
    }
  }

  private static HttpResponse<String> ask(int port, String header) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/today.csv"))
            .header(TokenHeader.NAME, header)
            .PUT(HttpRequest.BodyPublishers.ofString("x"))
            .build();
    return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
  }

  /** Writes, and answers whether it can see that its caller is ready for more. */
  private static class Service extends KvGrpc.KvImplBase {
    private final FencedService fenced;
    private final TokenMarks.Write write;

    Service(FencedService fenced, TokenMarks.Write write) {
      this.fenced = fenced;
      this.write = write;
    }

    @Override
    public void get(GetRequest request, StreamObserver<GetResponse> answer) {
      boolean ready = ((ServerCallStreamObserver<GetResponse>) answer).isReady();
      fenced.write(answer, GetResponse.newBuilder().setStale(ready).build(), write);
    }
  }

  /** What a test does with a service that can be called. */
  private interface Calls {
    void run(ManagedChannel channel) throws Exception;
  }

  private static void serve(FencedService fenced, KvGrpc.KvImplBase service, Calls calls)
      throws Exception {
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(ServerInterceptors.intercept(service, fenced))
            .build()
            .start();
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", server.getPort()).usePlaintext().build();
    try {
      calls.run(channel);
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }

  @Test
  void aGrpcServiceRefusesAHolderThatWasReplacedAndKeepsItsFlowControl() throws Exception {
    AtomicInteger written = new AtomicInteger();
    try (TokenMarks marks = new TokenMarks(file())) {
      FencedService fenced = new FencedService("report", marks);
      serve(
          fenced,
          new Service(fenced, written::incrementAndGet),
          channel -> {
            assertThat(call(channel, OLD).getStale()).as("isReady reaches the service").isTrue();
            call(channel, NEW);
            assertThatThrownBy(() -> call(channel, OLD))
                .hasMessage(
                    "FAILED_PRECONDITION: token 7 of fence 'report' is stale: token 9 was seen");
          });
    }
    assertThat(written).hasValue(2);
  }

  /** The service sleeps after it has admitted the call, and the next holder writes meanwhile. */
  @Test
  @Tag("long")
  void aGrpcCallThatWasAdmittedBeforeTheNextHoldersDoesNotWriteAfterIt() throws Exception {
    AtomicInteger written = new AtomicInteger();
    try (TokenMarks marks = new TokenMarks(file())) {
      FencedService fenced = new FencedService("report", marks);
      Service sleepy =
          new Service(fenced, written::incrementAndGet) {
            @Override
            public void get(GetRequest request, StreamObserver<GetResponse> answer) {
              assertThatCode(() -> marks.admit(NEW)).doesNotThrowAnyException();
              super.get(request, answer);
            }
          };
      serve(
          fenced,
          sleepy,
          channel ->
              assertThatThrownBy(() -> call(channel, OLD))
                  .hasMessageContaining("token 7 of fence 'report' is stale: token 9 was seen"));
    }
    assertThat(written).hasValue(0);
  }

  private static final class Ignored implements StreamObserver<String> {
    @Override
    public void onNext(String answer) {}

    @Override
    public void onError(Throwable failure) {}

    @Override
    public void onCompleted() {}
  }

  @Test
  void aWriteOfAGrpcServiceOutsideOfACallIsRefusedBecauseItHasNoToken() throws IOException {
    try (TokenMarks marks = new TokenMarks(file())) {
      FencedService fenced = new FencedService("report", marks);
      assertThatThrownBy(() -> fenced.write(new Ignored(), "answer", () -> {}))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("add this interceptor to the service");
    }
  }

  private static GetResponse call(ManagedChannel channel, FenceToken token) {
    return KvGrpc.newBlockingStub(channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(FencedService.headers(token)))
        .get(GetRequest.getDefaultInstance());
  }
}
