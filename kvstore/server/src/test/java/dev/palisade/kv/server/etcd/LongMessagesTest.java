package dev.palisade.kv.server.etcd;

import static dev.palisade.kv.server.etcd.PausingClient.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.palisade.internal.tls.Tls;
import dev.palisade.internal.tls.issue.CertificateFolder;
import dev.palisade.kv.etcd.call.LongMessage;
import dev.palisade.kv.etcd.call.LongMessageCall;
import dev.palisade.kv.server.etcd.PausingClient.Protocol;
import dev.palisade.kv.server.etcd.PausingClient.Sent;
import dev.palisade.kv.server.port.ClientConnection;
import dev.palisade.proto.etcd.Event;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RangeResponse;
import dev.palisade.proto.etcd.WatchGrpc;
import dev.palisade.proto.etcd.WatchRequest;
import dev.palisade.proto.etcd.WatchResponse;
import io.grpc.BindableService;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Long messages through the real port, to real clients of each protocol. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LongMessagesTest {
  private static final int NO_DEADLINE = 600;

  /** Even at 1, the answers of a connection together exceed its window of 1 MiB. */
  private static final int SCALE = Boolean.getBoolean("tests.full") ? 3 : 1;

  private static final ByteString ONE_PAIR = range(0, 1).toByteString();
  private static final StatusRuntimeException GONE =
      Status.OUT_OF_RANGE.withDescription("it is gone").asRuntimeException();

  /** A range asks for the one at the index of its revision. */
  private final List<Source> ranges = new CopyOnWriteArrayList<>();

  private final Set<ClientConnection> connections = ConcurrentHashMap.newKeySet();
  private final List<PausingClient> clients = new ArrayList<>();
  private final Tls identity;
  private final PlayedPort plain;
  private final PlayedPort secure;
  private volatile Consumer<ServerCallStreamObserver<WatchResponse>> watch = _ -> {};

  LongMessagesTest(@TempDir Path folder) throws IOException {
    CertificateFolder certificates =
        new CertificateFolder(folder.resolve("certs"), Duration.ofDays(1));
    certificates.create(7);
    identity = Tls.open(certificates.issueClient("reader"));
    List<BindableService> services = List.of(new Kv(), new Watches());
    plain = new PlayedPort(null, services);
    secure = new PlayedPort(Tls.open(certificates.issueNode(1, List.of("127.0.0.1"))), services);
  }

  @AfterEach
  void everyCallHasEndedAndClosedItsSourceOnce() {
    try {
      await("the end of all calls", () -> plain.openCalls() + secure.openCalls() == 0);
      assertThat(ranges).allSatisfy(source -> assertThat(source.closes).hasValue(1));
    } finally {
      clients.forEach(PausingClient::close);
      clients.clear();
      ranges.clear();
      connections.clear();
    }
  }

  @AfterAll
  void stop() {
    plain.close();
    secure.close();
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void callsThatStartTogetherEachGetTheirOwnAnswer(Protocol protocol) throws Exception {
    PausingClient client = client(protocol);
    List<Sent> calls = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      calls.add(ask(client, Source.of(range(i, SCALE * i), 1 + 20_011 * i)));
    }

    for (int i = 0; i < 6; i++) {
      assertThat(calls.get(i).read().call()).isEqualTo(json(range(i, SCALE * i)));
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void aStreamKeepsTheOrderOfShortAndLongMessagesAlsoIfItIsCompressed(Protocol protocol)
      throws Exception {
    List<WatchResponse> all =
        List.of(
            events(1, 15),
            events(2, 5 * SCALE),
            events(3, 0),
            events(4, 0),
            events(5, 1),
            events(6, 0));
    AtomicBoolean wasReadyMeanwhile = new AtomicBoolean();
    watch =
        out -> {
          out.setCompression("gzip");
          out.onNext(all.get(0));
          LongMessageCall.current().send(Source.of(all.get(1), 100_003), () -> {});
          out.onNext(all.get(2));
          LongMessageCall.current().send(Source.of(all.get(3), 1), () -> {});
          LongMessageCall.current().send(Source.of(all.get(4), 999), () -> {});
          out.onNext(all.get(5));
          wasReadyMeanwhile.set(out.isReady());
          out.onCompleted();
        };
    StringBuilder expected = new StringBuilder();
    for (WatchResponse each : all) {
      expected.append(json(each));
    }

    assertThat(client(protocol).watch().read().call()).isEqualTo(expected.toString());
    assertThat(wasReadyMeanwhile).isFalse();
  }

  @ParameterizedTest
  @EnumSource
  void aStreamIsToldWhenItIsReadyAgain(Protocol protocol) throws Exception {
    watch =
        out -> {
          out.setOnReadyHandler(out::onCompleted);
          LongMessageCall.current().send(Source.of(events(1, 2), 50_000), () -> {});
        };

    assertThat(client(protocol).watch().read().call()).isEqualTo(json(events(1, 2)));
  }

  @ParameterizedTest
  @EnumSource
  void aFailureBeforeTheFirstByteIsAnOrdinaryError(Protocol protocol) throws Exception {
    Sent call = ask(client(protocol), new Source(9, (_, to) -> to.fail(GONE)));

    assertThatThrownBy(call.read()::call).hasMessageContaining("it is gone");
  }

  @ParameterizedTest
  @EnumSource
  void anAnswerThatBreaksOffNeverLooksComplete(Protocol protocol) throws Exception {
    PausingClient client = client(protocol);
    Source failing =
        new Source(
            2 * ONE_PAIR.size(),
            (pull, to) -> {
              if (pull == 0) {
                to.piece(ONE_PAIR);
              } else {
                to.fail(GONE);
              }
            });
    Source tooLong = new Source(ONE_PAIR.size() + 1, (_, to) -> to.piece(ONE_PAIR));

    assertThatThrownBy(ask(client, failing).read()::call)
        .hasStackTraceContaining(protocol.isGrpc() ? "it is gone" : "IOException");
    assertThatThrownBy(ask(client, tooLong).read()::call)
        .hasStackTraceContaining(protocol.isGrpc() ? "failed on this node" : "IOException");
    assertItGoesOn(client, protocol);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void aClientThatStopsReadingHoldsLittleAndLosesOnlyThatCall(Protocol protocol) throws Exception {
    PausingClient client = client(protocol);
    Source source = Source.longest();
    Sent stalled = ask(client, source);
    await("a pull", () -> source.pulls.get() > 0);
    assertItGoesOn(client, protocol);

    await(
        "the end of the call",
        () -> {
          port(protocol).passSeconds(LongMessageCall.STALL_SECONDS);
          return port(protocol).openCalls() == 0;
        });
    port(protocol).passSeconds(LongMessageCall.STALL_SECONDS);

    assertThat((long) source.pulls.get() * ONE_PAIR.size())
        .as("what windows and sockets take")
        .isLessThan(64 << 20);
    assertThatThrownBy(stalled.read()::call).hasStackTraceContaining("IOException");
    assertItGoesOn(client, protocol);
  }

  @Test
  void aSlowSourceIsNoStall() throws Exception {
    CompletableFuture<LongMessage.Receiver> waiting = new CompletableFuture<>();
    Sent call =
        ask(
            client(Protocol.GRPC),
            new Source(
                2 * ONE_PAIR.size(),
                (pull, to) -> {
                  if (pull == 0) {
                    to.piece(ONE_PAIR);
                  } else {
                    waiting.complete(to);
                  }
                }));
    LongMessage.Receiver receiver = waiting.get();

    plain.passSeconds(2 * LongMessageCall.STALL_SECONDS);
    plain.execute(() -> receiver.piece(ONE_PAIR));

    assertThat(call.read().call()).isEqualTo(json(range(0, 2)));
  }

  @ParameterizedTest
  @EnumSource
  void aClientThatLeavesFreesTheSource(Protocol protocol) throws Exception {
    PausingClient client = client(protocol);
    Source source = Source.longest();
    Sent call = ask(client, source);
    await("a written piece", () -> source.pulls.get() > 1);

    call.cancel().close();

    await("a closed source", () -> source.closes.get() > 0);
    assertItGoesOn(client, protocol);
  }

  @ParameterizedTest
  @EnumSource(names = {"GRPC", "HTTP_1", "HTTP_2_WITH_TLS"})
  @Tag("long")
  void aDeadlineFreesTheSource(Protocol protocol) throws Exception {
    PausingClient client = client(protocol);
    assertItGoesOn(client, protocol);
    Source source = Source.longest();
    ranges.add(source);

    Sent call = client.range(ranges.size() - 1, 2);

    await("a closed source", () -> source.closes.get() > 0);
    assertThatThrownBy(call.read()::call).hasStackTraceContaining("IOException");
    assertItGoesOn(client, protocol);
  }

  @Test
  void anErrorOfTheServiceClosesWhatIsQueuedAndWhatComesLater() throws Exception {
    List<Source> sources = List.of(Source.longest(), Source.longest(), Source.longest());
    watch =
        out -> {
          LongMessageCall.current().send(sources.get(0), () -> {});
          LongMessageCall.current().send(sources.get(1), () -> {});
          out.onError(GONE);
          LongMessageCall.current().send(sources.get(2), () -> {});
        };

    assertThatThrownBy(client(Protocol.GRPC).watch().read()::call)
        .hasMessageContaining("it is gone");
    assertThat(sources).allSatisfy(source -> assertThat(source.closes).hasValue(1));
  }

  /** In HTTP/2, also on the same connection. */
  private void assertItGoesOn(PausingClient client, Protocol protocol) throws Exception {
    assertThat(ask(client, Source.of(range(7, 2), 70_001)).read().call())
        .isEqualTo(json(range(7, 2)));
    if (protocol.isGrpc() || protocol == Protocol.HTTP_2_WITH_TLS) {
      assertThat(connections).hasSize(1);
    }
  }

  private Sent ask(PausingClient client, Source source) throws IOException {
    ranges.add(source);
    return client.range(ranges.size() - 1, NO_DEADLINE);
  }

  private PausingClient client(Protocol protocol) {
    clients.add(new PausingClient(protocol, port(protocol).port, identity));
    return clients.getLast();
  }

  private PlayedPort port(Protocol protocol) {
    return protocol.hasTls() ? secure : plain;
  }

  private static void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what)
        .atMost(Duration.ofSeconds(30))
        .pollInterval(Duration.ofMillis(10))
        .until(condition);
  }

  private static KeyValue pair(int seed) {
    byte[] value = new byte[100_000];
    new Random(seed).nextBytes(value);
    return KeyValue.newBuilder().setValue(ByteString.copyFrom(value)).build();
  }

  private static RangeResponse range(int seed, int pairs) {
    return RangeResponse.newBuilder()
        .addAllKvs(Collections.nCopies(pairs, pair(seed)))
        .setCount(seed)
        .build();
  }

  private static WatchResponse events(int id, int count) {
    return WatchResponse.newBuilder()
        .setWatchId(id)
        .addAllEvents(Collections.nCopies(count, Event.newBuilder().setKv(pair(id)).build()))
        .build();
  }

  /** Answers each pull by its number. */
  private record Source(
      int length, BiConsumer<Integer, Receiver> pieces, AtomicInteger pulls, AtomicInteger closes)
      implements LongMessage {
    Source(int length, BiConsumer<Integer, Receiver> pieces) {
      this(length, pieces, new AtomicInteger(), new AtomicInteger());
    }

    /** Every other piece is empty. */
    static Source of(Message message, int pieceBytes) {
      ByteString bytes = message.toByteString();
      return new Source(
          bytes.size(),
          (pull, to) ->
              to.piece(
                  bytes.substring(
                      pull / 2 * pieceBytes, Math.min(bytes.size(), (pull + 1) / 2 * pieceBytes))));
    }

    static Source longest() {
      return new Source(MOST_BYTES, (_, to) -> to.piece(ONE_PAIR));
    }

    @Override
    public void pull(Receiver receiver) {
      pieces.accept(pulls.getAndIncrement(), receiver);
    }

    @Override
    public void close() {
      closes.incrementAndGet();
    }
  }

  private final class Kv extends KVGrpc.KVImplBase {
    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> out) {
      connections.add(ClientConnection.current());
      LongMessageCall.current().send(ranges.get((int) request.getRevision()), out::onCompleted);
    }
  }

  private final class Watches extends WatchGrpc.WatchImplBase {
    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> out) {
      watch.accept((ServerCallStreamObserver<WatchResponse>) out);
      return new StreamObserver<>() {
        @Override
        public void onNext(WatchRequest request) {}

        @Override
        public void onError(Throwable error) {}

        @Override
        public void onCompleted() {}
      };
    }
  }
}
