package dev.palisade.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

final class CallListenerTest {
  private final List<String> heard = new CopyOnWriteArrayList<>();

  private CallListener noting(String name) {
    return request -> {
      heard.add(name + " " + request.getRequestCase());
      return (answer, failure) ->
          heard.add(
              name + " " + (answer == null ? String.valueOf(failure) : answer.getOutcomeCase()));
    };
  }

  @Test
  void everyListenerHearsTheBeginningAndTheEndOfEachCall() {
    try (FakeNode node = FakeNode.leading(new FakeStore());
        PalisadeClient client =
            PalisadeClient.builder()
                .endpoints(node.endpoint())
                .timeout(Duration.ofSeconds(30))
                .onCalls(noting("a"))
                .onCalls(noting("b"))
                .build()) {
      client.put("k", "v");
      assertThat(heard).containsExactly("a PUT", "b PUT", "a PUT", "b PUT");
      heard.clear();
      Bytes tooLarge = Bytes.wrap(new byte[12 << 20]);
      assertThatThrownBy(() -> client.put(Bytes.of("k"), tooLarge))
          .isInstanceOf(TooLargeException.class);
      assertThat(heard).hasSize(4).last().asString().contains("TooLargeException");
    }
  }
}
