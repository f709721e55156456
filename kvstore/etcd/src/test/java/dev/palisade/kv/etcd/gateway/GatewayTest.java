package dev.palisade.kv.etcd.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.proto.etcd.AuthGrpc;
import dev.palisade.proto.etcd.ClusterGrpc;
import dev.palisade.proto.etcd.ElectionGrpc;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.LeaseGrpc;
import dev.palisade.proto.etcd.LeaseKeepAliveRequest;
import dev.palisade.proto.etcd.LeaseKeepAliveResponse;
import dev.palisade.proto.etcd.LockGrpc;
import dev.palisade.proto.etcd.MaintenanceGrpc;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.PutResponse;
import dev.palisade.proto.etcd.ResponseHeader;
import dev.palisade.proto.etcd.WatchGrpc;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The gateway over HTTP/1, in front of services that the test plays. */
class GatewayTest {
  private static final String PUT = "{\"key\":\"YQ==\"}";
  private static final String STREAM =
      "POST /v3/lease/keepalive HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n";

  private final List<ServerCallStreamObserver<PutResponse>> puts = new ArrayList<>();
  private final List<ServerCallStreamObserver<LeaseKeepAliveResponse>> streams = new ArrayList<>();
  private final List<Metadata> metadata = new ArrayList<>();
  private final List<String> events = new ArrayList<>();
  private final AtomicLong heldBytes = new AtomicLong();
  private boolean hasLeader = true;
  private final EmbeddedChannel connection =
      new EmbeddedChannel(
          new Gateway(
                  List.of(new Kv().bindService(), new Leases().bindService()),
                  service ->
                      ServerInterceptors.intercept(
                          ServerInterceptors.useInputStreamMessages(service), new Guard()),
                  new Probes(
                      () -> CompletableFuture.completedFuture(hasLeader),
                      () -> false,
                      List::of,
                      () -> List.of(new Probes.Check("linearizable_read", List.of("leader"))),
                      null),
                  ClientLimits.STANDARD.requests())
              .http1(new Visitor(Attributes.EMPTY, heldBytes::addAndGet, heldBytes::addAndGet)));

  @AfterEach
  void nothingIsHeldForAConnectionThatHasEnded() {
    connection.finishAndReleaseAll();
    assertThat(heldBytes).hasValue(0);
  }

  @Test
  void everyMethodButRangeStreamHasAPath() {
    List<String> methods =
        Stream.of(
                KVGrpc.getServiceDescriptor(),
                WatchGrpc.getServiceDescriptor(),
                LeaseGrpc.getServiceDescriptor(),
                ClusterGrpc.getServiceDescriptor(),
                MaintenanceGrpc.getServiceDescriptor(),
                AuthGrpc.getServiceDescriptor(),
                LockGrpc.getServiceDescriptor(),
                ElectionGrpc.getServiceDescriptor())
            .flatMap(service -> service.getMethods().stream())
            .map(MethodDescriptor::getFullMethodName)
            .filter(name -> !name.endsWith("/RangeStream"))
            .toList();

    assertThat(MethodPaths.methods().values()).hasSameElementsAs(methods);
  }

  @Test
  void aCallIsCompleteOnceItsAnswerIsWrittenAndTheConnectionStays() {
    assertThat(post("/v3beta/kv/put", "", PUT)).isEmpty();

    assertThat(answerPut(7))
        .startsWith("HTTP/1.1 200 OK\r\n")
        .endsWith("\r\n\r\n{\"header\":{\"revision\":\"7\"}}");
    assertThat(events).containsExactly("put a", "closed");
    assertThat(send("GET /livez HTTP/1.1\r\n\r\n")).endsWith("ok\n");
  }

  @Test
  void anErrorHasItsStatusAndItsTextTwice() {
    post("/v3/kv/put", "", PUT);
    puts.getFirst().onError(Status.NOT_FOUND.withDescription("gone").asRuntimeException());

    assertThat(written())
        .startsWith("HTTP/1.1 404 ")
        .endsWith("{\"error\":\"gone\",\"message\":\"gone\",\"code\":5}");
  }

  @Test
  void requestsThatAreSentAheadAreAnsweredInTheirOrder() {
    post("/v3/kv/put", "", PUT);
    assertThat(send("GET /livez HTTP/1.1\r\n\r\n")).isEmpty();

    assertThat(answerPut(7)).containsSubsequence("\"7\"", "ok\n");
  }

  @Test
  void aClientThatSendsFarAheadLosesItsConnection() {
    post("/v3/kv/put", "", PUT);
    send("GET /livez HTTP/1.1\r\n\r\n".repeat(100));

    assertThat(connection.isOpen()).isFalse();
  }

  @Test
  void aClientThatAsksMayContinue() {
    assertThat(
            send("POST /v3/kv/put HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n"))
        .isEqualTo("HTTP/1.1 100 Continue\r\n\r\n");
    send("{}");

    assertThat(answerPut(7)).startsWith("HTTP/1.1 200 ");
  }

  @Test
  void credentialsAndMetadataReachTheGuards() {
    post(
        "/v3/kv/put",
        "Authorization: t\r\nGrpc-Metadata-HasLeader: true\r\nPalisade-Fence: f\r\n"
            + "Grpc-Metadata-A-Bin: x\r\nGrpc-Metadata-: x\r\nCookie: c\r\n",
        PUT);

    assertThat(metadata.getFirst().keys())
        .containsExactlyInAnyOrder("authorization", "hasleader", "palisade-fence", "palisade-json");
  }

  @Test
  void aWebPageCannotWrite() {
    assertThat(post("/v3/kv/put", "Origin: null\r\nContent-Type: text/plain\r\n", PUT))
        .startsWith("HTTP/1.1 403 ");
    assertThat(send("GET /v3/kv/put?key=YQ== HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 405 ");
    assertThat(send("OPTIONS /v3/kv/put HTTP/1.1\r\n\r\n")).doesNotContainIgnoringCase("access-");
    assertThat(metadata).isEmpty();
  }

  @Test
  void aCallEndsWhenItsClientLeaves() {
    post("/v3/kv/put", "", PUT);
    connection.close();

    assertThat(events).containsExactly("put a", "cancelled");
  }

  @Test
  void aCallEndsAtItsDeadline() {
    post("/v3/kv/put", "Grpc-Timeout: 1H\r\n", PUT);
    connection.advanceTimeBy(2, TimeUnit.HOURS);

    assertThat(written()).startsWith("HTTP/1.1 504 ");
    assertThat(events).containsExactly("put a", "cancelled");
  }

  @Test
  void aHugeBodyIsDroppedAndEndsOnlyItsCall() {
    assertThat(
            post(
                "/v3/kv/put",
                "",
                "x".repeat(RequestBody.mostBytes(ClientLimits.STANDARD.requests()) + 1)))
        .contains(" 400 ", "etcdserver: request is too large");

    assertThat(heldBytes).hasValue(0);
    assertThat(send("GET /livez HTTP/1.1\r\n\r\n")).endsWith("ok\n");
  }

  @Test
  void aBodyThatBreaksOffIsNeverRun() {
    String head = "POST /v3/kv/put HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n";

    assertThat(send(head + chunk(PUT) + "no length\r\n")).startsWith("HTTP/1.1 400 ");
    assertThat(events).isEmpty();
    assertThat(connection.isOpen()).isFalse();
  }

  @Test
  void aStreamTakesObjectsCutAnywhereAndAnswersEachInAChunk() {
    assertThat(send(STREAM + chunk("{\"x\":\"\\\"}\",\"I"))).isEmpty();

    assertThat(send(chunk("D\":1}\n{\"ID\":\"2\"}\n")))
        .contains("transfer-encoding: chunked")
        .endsWith(chunk("{\"result\":{\"ID\":\"1\"}}\n") + chunk("{\"result\":{\"ID\":\"2\"}}\n"));
    assertThat(heldBytes).as("an idle stream must not look stalled").hasValue(0);
  }

  @Test
  void aStreamGoesOnAfterItsRequestUntilItsServiceEndsIt() {
    send(STREAM + chunk("{\"ID\":1}") + chunk(""));
    assertThat(events).containsExactly("half closed");

    streams.getFirst().onError(Status.UNAVAILABLE.withDescription("bye").asRuntimeException());

    assertThat(written())
        .contains("{\"error\":{\"grpc_code\":14,\"http_code\":503,\"message\":\"bye\",")
        .endsWith(chunk(""));
  }

  @Test
  void aStreamGetsARequestOnlyWhenItAsksForOne() {
    assertThat(send(STREAM + chunk("{\"ID\":1}{\"ID\":2}{\"ID\":3}"))).doesNotContain("\"3\"");

    streams.getFirst().request(1);

    assertThat(written()).contains("\"3\"");
  }

  @Test
  void healthFailsWithoutALeaderUnlessStaleReadsAreEnough() {
    hasLeader = false;

    assertThat(send("GET /health HTTP/1.1\r\n\r\n")).contains(" 503 ", "\"health\":\"false\"");
    assertThat(send("GET /health?serializable=true HTTP/1.1\r\n\r\n")).contains(" 200 ");
    assertThat(send("HEAD /readyz HTTP/1.1\r\n\r\n")).contains(" 503 ").endsWith("\r\n\r\n");
  }

  private static String chunk(String text) {
    return Integer.toHexString(text.length()) + "\r\n" + text + "\r\n";
  }

  private String answerPut(long revision) {
    ResponseHeader header = ResponseHeader.newBuilder().setRevision(revision).build();
    puts.getFirst().onNext(PutResponse.newBuilder().setHeader(header).build());
    puts.removeFirst().onCompleted();
    return written();
  }

  private String post(String path, String headers, String body) {
    return send(
        "POST %s HTTP/1.1\r\n%sContent-Length: %d\r\n\r\n%s"
            .formatted(path, headers, body.length(), body));
  }

  private String send(String bytes) {
    connection.writeInbound(Unpooled.copiedBuffer(bytes, UTF_8));
    return written();
  }

  private String written() {
    connection.runPendingTasks();
    connection.runPendingTasks();
    StringBuilder text = new StringBuilder();
    for (ByteBuf part = connection.readOutbound(); part != null; part = connection.readOutbound()) {
      text.append(part.toString(UTF_8));
      part.release();
    }
    return text.toString();
  }

  private final class Guard implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      metadata.add(headers);
      return next.startCall(call, headers);
    }
  }

  private final class Kv extends KVGrpc.KVImplBase {
    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> observer) {
      var caller = (ServerCallStreamObserver<PutResponse>) observer;
      caller.setOnCloseHandler(() -> events.add("closed"));
      caller.setOnCancelHandler(() -> events.add("cancelled"));
      events.add("put " + request.getKey().toStringUtf8());
      puts.add(caller);
    }
  }

  /** Asks for two requests, and answers each with its id. */
  private final class Leases extends LeaseGrpc.LeaseImplBase {
    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
        StreamObserver<LeaseKeepAliveResponse> observer) {
      var caller = (ServerCallStreamObserver<LeaseKeepAliveResponse>) observer;
      caller.disableAutoRequest();
      caller.request(2);
      streams.add(caller);
      return new StreamObserver<>() {
        @Override
        public void onNext(LeaseKeepAliveRequest request) {
          caller.onNext(LeaseKeepAliveResponse.newBuilder().setID(request.getID()).build());
        }

        @Override
        public void onError(Throwable error) {
          events.add("cancelled");
        }

        @Override
        public void onCompleted() {
          events.add("half closed");
        }
      };
    }
  }
}
