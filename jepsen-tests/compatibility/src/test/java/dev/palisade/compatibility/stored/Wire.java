package dev.palisade.compatibility.stored;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusException;
import io.grpc.TlsChannelCredentials;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Calls one node over gRPC, with the messages of a release's own schema, in protobuf's text format.
 * It never calls an address that the node names.
 *
 * <p>A login is a token, NAME:PASSWORD, or {@link #NOBODY}.
 */
final class Wire implements AutoCloseable {
  static final String ADMIN = "admin-token";
  static final String ROOT_PASSWORD = "root-secret";
  static final String ROOT = "root:" + ROOT_PASSWORD;
  static final String NOBODY = "nobody";

  static final long PATIENCE_MILLIS = 60_000;

  /** Refusals that depend on the load of the machine and not on the data. */
  private static final Set<String> PASSING = Set.of("OVERLOADED", "NOT_LEADER");

  private final Map<String, Descriptors.ServiceDescriptor> services = new HashMap<>();
  private final ManagedChannel channel;
  private final String admin;

  private Wire(
      List<FileDescriptor> schema, int port, ChannelCredentials credentials, String admin) {
    this.admin = admin;
    schema.forEach(file -> file.getServices().forEach(each -> services.put(each.getName(), each)));
    channel =
        Grpc.newChannelBuilderForAddress(Address.HOST, port, credentials)
            .proxyDetector(_ -> null)
            .build();
  }

  static Wire plain(Fixture fixture, Address address) throws Exception {
    return plain(fixture, address, ADMIN);
  }

  /** The same for a cluster whose administrator has this login. */
  static Wire plain(Fixture fixture, Address address, String admin) throws Exception {
    return new Wire(
        fixture.schema(Fixture.SCHEMA),
        address.clientPort(),
        InsecureChannelCredentials.create(),
        admin);
  }

  /** Connects to the port for etcd's API. */
  static Wire etcd(Fixture fixture, Address address) throws Exception {
    return new Wire(
        fixture.schema(Fixture.ETCD_SCHEMA),
        address.etcdPort(),
        InsecureChannelCredentials.create(),
        ADMIN);
  }

  /** Connects with the certificate in a folder. */
  static Wire secure(Fixture fixture, Address address, Path tls) throws Exception {
    return new Wire(
        fixture.schema(Fixture.SCHEMA),
        address.clientPort(),
        TlsChannelCredentials.newBuilder()
            .keyManager(tls.resolve("tls.crt").toFile(), tls.resolve("tls.key").toFile())
            .trustManager(tls.resolve("ca.crt").toFile())
            .build(),
        ADMIN);
  }

  String admin() {
    return admin;
  }

  /** Calls a method with one answer, such as {@code Node/Status}, as the administrator. */
  Message call(String method, String request) throws Exception {
    return exchange(admin, method, request, _ -> true).getFirst();
  }

  /** The {@code Result} of the {@code Operation} with these fields. */
  Message execute(String login, String operation) throws Exception {
    String batch = "operations { id: 1 timeout_millis: " + PATIENCE_MILLIS + " " + operation + " }";
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS);
    while (true) {
      Message results =
          exchange(login, "Kv/Execute", batch, each -> !list(each, "results").isEmpty()).getLast();
      Message result = list(results, "results").getFirst();
      if (!PASSING.contains(errorOf(result))
          || !field(result, "error.outcome").toString().equals("REFUSED")
          || System.nanoTime() - deadline > 0) {
        return result;
      }
    }
  }

  /** Sends one request, and reads answers up to the last one. */
  List<Message> exchange(String login, String name, String request, Predicate<Message> isLast)
      throws IOException, InterruptedException, StatusException {
    return exchange(headersOf(login), name, request, isLast);
  }

  /** The same with any headers. */
  List<Message> exchange(Metadata headers, String name, String request, Predicate<Message> isLast)
      throws IOException, InterruptedException, StatusException {
    String[] names = name.split("/", 2);
    Descriptors.MethodDescriptor method =
        Objects.requireNonNull(services.get(names[0]), name).findMethodByName(names[1]);
    Message.Builder message = DynamicMessage.newBuilder(method.getInputType());
    TextFormat.merge(request, message);
    BlockingClientCall<Message, Message> call =
        ClientCalls.blockingBidiStreamingCall(
            ClientInterceptors.intercept(
                channel, MetadataUtils.newAttachHeadersInterceptor(headers)),
            streamOf(method),
            CallOptions.DEFAULT.withDeadlineAfter(PATIENCE_MILLIS, TimeUnit.MILLISECONDS));
    try {
      if (call.write(message.build()) && !method.isClientStreaming()) {
        call.halfClose();
      }
      List<Message> answers = new ArrayList<>();
      for (Message answer = call.read(); answer != null; answer = call.read()) {
        answers.add(answer);
        if (isLast.test(answer)) {
          return answers;
        }
      }
      throw new IOException(name + " ended early, after " + answers);
    } finally {
      call.cancel("answered", null);
    }
  }

  private static MethodDescriptor<Message, Message> streamOf(Descriptors.MethodDescriptor method) {
    Message input = DynamicMessage.getDefaultInstance(method.getInputType());
    Message output = DynamicMessage.getDefaultInstance(method.getOutputType());
    return MethodDescriptor.newBuilder(ProtoUtils.marshaller(input), ProtoUtils.marshaller(output))
        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
        .setFullMethodName(method.getService().getFullName() + "/" + method.getName())
        .build();
  }

  private static Metadata headersOf(String login) {
    Metadata headers = new Metadata();
    if (!login.equals(NOBODY)) {
      String encoded = Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8));
      headers.put(
          Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
          login.contains(":") ? "Basic " + encoded : "Bearer " + login);
    }
    return headers;
  }

  /** Connects again at once after a failure. */
  void reconnect() {
    channel.resetConnectBackoff();
  }

  /** The name of the error in a {@code Result}; empty if it has none. */
  static String errorOf(Message result) {
    return has(result, "error") ? field(result, "error.code").toString() : "";
  }

  static boolean has(Message message, String name) {
    return message.hasField(message.getDescriptorForType().findFieldByName(name));
  }

  /** The value at a path of field names, such as {@code grant.token}. */
  static Object field(Message message, String path) {
    String[] names = path.split("\\.", 2);
    Object value = message.getField(message.getDescriptorForType().findFieldByName(names[0]));
    return names.length == 1 ? value : field((Message) value, names[1]);
  }

  static long number(Message message, String path) {
    return ((Number) field(message, path)).longValue();
  }

  static List<Message> list(Message message, String path) {
    return ((List<?>) field(message, path)).stream().map(Message.class::cast).toList();
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
