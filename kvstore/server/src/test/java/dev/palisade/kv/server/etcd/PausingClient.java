package dev.palisade.kv.server.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.palisade.internal.tls.Tls;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.WatchGrpc;
import dev.palisade.proto.etcd.WatchRequest;
import dev.palisade.proto.etcd.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A client of the etcd port that reads an answer only when it is told to. */
final class PausingClient implements AutoCloseable {
  enum Protocol {
    GRPC,
    GRPC_WITH_TLS,
    HTTP_1,
    HTTP_1_WITH_TLS,
    HTTP_2_WITH_TLS;

    boolean hasTls() {
      return this != GRPC && this != HTTP_1;
    }

    boolean isGrpc() {
      return this == GRPC || this == GRPC_WITH_TLS;
    }
  }

  /**
   * A call that has been sent.
   *
   * @param read gives all answers as the gateway writes them, or throws
   */
  record Sent(Callable<String> read, AutoCloseable cancel) {}

  private final Protocol protocol;
  private final int port;
  private final ManagedChannel channel;
  private final HttpClient http;

  PausingClient(Protocol protocol, int port, Tls identity) {
    this.protocol = protocol;
    this.port = port;
    NettyChannelBuilder grpc =
        NettyChannelBuilder.forAddress("127.0.0.1", port).maxInboundMessageSize(Integer.MAX_VALUE);
    channel =
        (protocol.hasTls() ? grpc.sslContext(identity.toServers()) : grpc.usePlaintext()).build();
    http =
        HttpClient.newBuilder()
            .sslContext(identity.toPages())
            .version(
                protocol == Protocol.HTTP_2_WITH_TLS
                    ? HttpClient.Version.HTTP_2
                    : HttpClient.Version.HTTP_1_1)
            .build();
  }

  static String json(Message answer) throws IOException {
    String json =
        JsonFormat.printer()
            .preservingProtoFieldNames()
            .omittingInsignificantWhitespace()
            .print(answer);
    return answer instanceof WatchResponse ? "{\"result\":" + json + "}\n" : json;
  }

  Sent range(long id, int timeoutSeconds) throws IOException {
    return call(
        KVGrpc.getRangeMethod(),
        "kv/range",
        RangeRequest.newBuilder().setRevision(id).build(),
        timeoutSeconds);
  }

  Sent watch() throws IOException {
    return call(WatchGrpc.getWatchMethod(), "watch", WatchRequest.getDefaultInstance(), 600);
  }

  private <Q extends Message, R extends Message> Sent call(
      MethodDescriptor<Q, R> method, String path, Q request, int timeoutSeconds)
      throws IOException {
    if (!protocol.isGrpc()) {
      return post(path, request, timeoutSeconds);
    }
    ClientCall<Q, R> call =
        channel.newCall(
            method, CallOptions.DEFAULT.withDeadlineAfter(timeoutSeconds, TimeUnit.SECONDS));
    List<R> answers = new ArrayList<>();
    CompletableFuture<Status> end = new CompletableFuture<>();
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(R answer) {
            answers.add(answer);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            end.complete(status);
          }
        },
        new Metadata());
    call.sendMessage(request);
    call.halfClose();
    return new Sent(
        () -> {
          call.request(Integer.MAX_VALUE);
          if (!end.get().isOk()) {
            throw new IOException(end.get().asException());
          }
          StringBuilder all = new StringBuilder();
          for (R answer : answers) {
            all.append(json(answer));
          }
          return all.toString();
        },
        () -> call.cancel("the client leaves", null));
  }

  private Sent post(String path, Message request, int timeoutSeconds) throws IOException {
    URI uri =
        URI.create(
            "%s://127.0.0.1:%d/v3/%s".formatted(protocol.hasTls() ? "https" : "http", port, path));
    var response =
        http.sendAsync(
            HttpRequest.newBuilder(uri)
                .header("Grpc-Timeout", timeoutSeconds + "S")
                .POST(HttpRequest.BodyPublishers.ofString(json(request)))
                .build(),
            HttpResponse.BodyHandlers.ofInputStream());
    return new Sent(
        () -> {
          String body = new String(response.get().body().readAllBytes(), UTF_8);
          if (response.get().statusCode() != 200) {
            throw new IOException(body);
          }
          return body;
        },
        () -> response.get().body().close());
  }

  @Override
  public void close() {
    channel.shutdownNow();
    http.shutdownNow();
  }
}
