package dev.palisade.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Rules of Reactive Streams for watches and observers. */
final class FlowRulesTest {
  private final FakeLocks store = new FakeLocks(new FakeStore());
  private final FakeNode node = new FakeNode(store::apply);
  private final PalisadeClient client = builder().build();

  @AfterEach
  void end() {
    client.close();
    node.close();
  }

  @Test
  void subscribingNobodyThrowsAlsoWithAnExecutor() {
    try (PalisadeClient pooled = builder().callbackExecutor(CompletableFuture::runAsync).build()) {
      assertThatNullPointerException().isThrownBy(() -> watchOf(pooled).subscribe(null));
      assertThatNullPointerException()
          .isThrownBy(() -> pooled.elections().observe("job").subscribe(null));
    }
  }

  @Test
  void anObserverGetsNoLeaderDuringOnSubscribe() {
    assertThat(signalsOf(client.elections().observe("job"), 1))
        .containsExactly("subscribed", "next");
  }

  @Test
  void anObserverGetsNoErrorDuringOnSubscribe() {
    assertThat(signalsOf(client.elections().observe("job"), 0))
        .containsExactly("subscribed", "IllegalArgumentException");
  }

  @Test
  void aWatchGetsNoErrorDuringOnSubscribe() {
    assertThat(signalsOf(watchOf(client), 0))
        .containsExactly("subscribed", "IllegalArgumentException");
  }

  private PalisadeClientBuilder builder() {
    return PalisadeClient.builder().endpoints(node.endpoint()).timeout(Duration.ofSeconds(30));
  }

  private static Watch watchOf(PalisadeClient client) {
    return client.watch(KeyRange.prefix("k"), WatchOptions.fromRevision(1));
  }

  /** The first two signals for a subscriber that requests so many items at once. */
  private List<String> signalsOf(Flow.Publisher<?> publisher, long requested) {
    List<String> signals = new CopyOnWriteArrayList<>();
    publisher.subscribe(
        new Flow.Subscriber<Object>() {
          @Override
          public void onSubscribe(Flow.Subscription subscription) {
            subscription.request(requested);
            // Whatever the request began is answered before these are.
            client.get("k");
            client.get("k");
            signals.add("subscribed");
          }

          @Override
          public void onNext(Object item) {
            signals.add("next");
          }

          @Override
          public void onError(Throwable failure) {
            signals.add(failure.getClass().getSimpleName());
          }

          @Override
          public void onComplete() {
            signals.add("complete");
          }
        });
    await().atMost(Duration.ofSeconds(30)).until(() -> signals.size() >= 2);
    return List.copyOf(signals);
  }
}
