package dev.palisade.kv.activity;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.palisade.kv.activity.ClusterLoad.Row;
import dev.palisade.proto.kv.ClientName;
import dev.palisade.proto.kv.LoadResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class ClusterLoadTest {
  private final LoadResponse.Builder first = LoadResponse.newBuilder().setWindowMillis(1_000);
  private final LoadResponse.Builder second = LoadResponse.newBuilder().setWindowMillis(2_000);

  @Test
  void aCallerIsOneRowWhateverItsNodesAndConnections() {
    add(first, "a:1", "k", 16, 10);
    add(second, "a:2", "k", 16, 60);
    add(second, "b:1", "k", 16, 20);

    assertThat(load().callers())
        .extracting(
            row -> row.caller().getAddress(),
            Row::connections,
            Row::calls,
            Row::share,
            Row::isEstimate)
        .containsExactly(tuple("a:2", 2, 40.0, 0.8, true), tuple("b:1", 1, 10.0, 0.2, true));
  }

  @Test
  void aHotKeyHasItsOwnRowEvenBesideAListThatCostsFarMore() {
    add(first, "lister:1", "/pods/", 1_000_000, 1);
    for (int i = 0; i < 100; i++) {
      add(first, "app:1", "/app/users/" + i, 17, 1);
      add(first, "app:1", "/app/users/hot", 16, 1);
    }
    add(first, "app:1", "elsewhere", 16, 1);

    assertThat(load().prefixes())
        .noneMatch(Row::isEstimate)
        .extracting(row -> row.subject().toStringUtf8(), Row::isRest, Row::calls)
        .containsExactly(
            tuple("/pods/", false, 1.0),
            tuple("/app/users/", true, 100.0),
            tuple("/app/users/hot", false, 100.0),
            tuple("", true, 1.0));
  }

  @Test
  void anIdleClusterHasNoRows() {
    assertThat(load().callers()).isEmpty();
    assertThat(load().prefixes()).isEmpty();
  }

  @Test
  void aSilentNodeIsNamedAndOnlySilentNodesAreAnError() {
    Function<String, CompletableFuture<String>> question =
        node ->
            node.equals("up")
                ? CompletableFuture.completedFuture(node)
                : CompletableFuture.failedFuture(new IllegalStateException("no answer"));

    assertThat(NodeAnswers.ask(List.of("down", "up"), question, Throwable::getMessage))
        .isEqualTo(
            new NodeAnswers<>(
                List.of("up"), List.of("the clients of down are missing: no answer")));
    assertThat(NodeAnswers.ofAny(List.of("down", "up"), question)).isEqualTo("up");
    assertThatThrownBy(() -> NodeAnswers.ask(List.of("down"), question, Throwable::getMessage))
        .hasMessage("no answer");
  }

  private ClusterLoad load() {
    return ClusterLoad.of(new NodeAnswers<>(List.of(first.build(), second.build()), List.of()));
  }

  private static void add(
      LoadResponse.Builder node, String address, String key, long cost, double times) {
    node.addSamplesBuilder()
        .setCaller(ClientName.newBuilder().setAddress(address))
        .setSubject(copyFromUtf8(key))
        .setIsPrefix(key.endsWith("/"))
        .setCost(cost)
        .setStandsFor(times);
  }
}
