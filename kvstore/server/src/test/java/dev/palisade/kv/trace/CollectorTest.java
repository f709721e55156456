package dev.palisade.kv.trace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.palisade.raft.jobs.Jobs;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Spans reach a collector that has a path and wants a login. */
class CollectorTest {
  private static final String SPAN = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

  @Test
  void theRequestHasThePathTheLoginAndTheHeaders() throws Exception {
    CompletableFuture<HttpExchange> received = new CompletableFuture<>();
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.getRequestBody().readAllBytes();
          exchange.sendResponseHeaders(200, -1);
          received.complete(exchange);
        });
    server.start();
    Collector collector =
        Collector.at("http://me:p%40ss@127.0.0.1:" + server.getAddress().getPort() + "/otlp/")
            .with("X-Api-Key = a+b/c== , tenant=one%2Ctwo,");
    EndedSpan.Ids ids = new EndedSpan.Ids(TraceParent.parse(SPAN), TraceParent.parse(""));
    try (Jobs jobs = Jobs.withoutNode()) {
      Spans spans = new Spans(jobs, collector, "n1", _ -> {});
      spans.later(() -> spans.add("applied", ids, 0, 1));
      HttpExchange request = received.get(60, TimeUnit.SECONDS);

      assertThat(request.getRequestURI()).hasToString("/otlp/v1/traces");
      assertThat(request.getRequestHeaders().get("Authorization"))
          .containsExactly("Basic bWU6cEBzcw==");
      assertThat(request.getRequestHeaders().get("X-Api-Key")).containsExactly("a+b/c==");
      assertThat(request.getRequestHeaders().get("Tenant")).containsExactly("one,two");
    } finally {
      server.stop(0);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "http://c:4318, http://c:4318/v1/traces",
    "https://c/, https://c/v1/traces",
    "http://c/v1/traces, http://c/v1/traces",
    "http://me:a@b@[::1]:4318/otlp, http://[::1]:4318/otlp/v1/traces"
  })
  void anAddressBecomesAnEndpoint(String address, String endpoint) {
    assertThat(Collector.at(address)).hasToString(endpoint);
  }

  @ParameterizedTest
  @ValueSource(strings = {"c:4318", "grpc://c", "http://", "http://c?x=1", "http://me:%zz@c"})
  void otherTextIsNoAddress(String text) {
    assertThatThrownBy(() -> Collector.at(text)).hasMessageContaining("is not an http");
  }

  @ParameterizedTest
  @ValueSource(strings = {"hunter2", "key: hunter2", "key=hunter2%0D%0Aa:b", "host=hunter2", "k=%"})
  void aWrongHeaderIsNamedByItsPlaceAndNotShown(String pair) {
    assertThatThrownBy(() -> Collector.at("http://c").with("fine=yes," + pair))
        .hasMessageContaining("number 2")
        .hasMessageNotContaining("hunter2")
        .hasNoCause();
  }
}
