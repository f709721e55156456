package dev.palisade.cli;

import static dev.palisade.cli.ReplaceableNode.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.client.KeyRange;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.Watch;
import dev.palisade.client.WatchOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** However a subscription fails, its subscriber learns that it has ended. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FailingSubscribersTest {
  private final ReplaceableNode node;
  private final PalisadeClient client;
  private final WatchOptions all;

  FailingSubscribersTest(@TempDir Path folder) throws IOException {
    node = new ReplaceableNode(folder);
    node.replaceBy("first");
    client = node.newClient();
    all = WatchOptions.fromRevision(client.put("k", "v").revision());
  }

  @AfterAll
  void stop() throws IOException {
    client.close();
    node.stop();
  }

  /** Throws at each item, and even when it hears of that. */
  private record Throwing(Throwable thrown, CompletableFuture<Throwable> heard)
      implements Flow.Subscriber<Object> {
    Throwing(Throwable thrown) {
      this(thrown, new CompletableFuture<>());
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(Object item) {
      raise(thrown);
    }

    @Override
    public void onError(Throwable failure) {
      heard.complete(failure);
      raise(thrown);
    }

    @Override
    public void onComplete() {}
  }

  @SuppressWarnings("unchecked")
  private static <T extends Throwable> void raise(Throwable thrown) throws T {
    throw (T) thrown;
  }

  private PalisadeClient clientOn(Executor executor) {
    return PalisadeClient.builder().endpoints(node.endpoint).callbackExecutor(executor).build();
  }

  @Test
  void whateverItThrowsComesBackToIt() {
    try (PalisadeClient pooled = clientOn(task -> new Thread(task).start())) {
      List<Flow.Publisher<?>> publishers =
          List.of(
              client.watch(KeyRange.key("k"), all),
              pooled.watch(KeyRange.key("k"), all),
              client.elections().observe("nobody"));
      for (Flow.Publisher<?> publisher : publishers) {
        for (Throwable thrown : List.of(new IOException("checked"), new NoClassDefFoundError())) {
          Throwing subscriber = new Throwing(thrown);
          publisher.subscribe(subscriber);
          assertThat(subscriber.heard).succeedsWithin(PATIENCE).isSameAs(thrown);
        }
      }
    }
    assertThat(client.get("k").text()).contains("v");
  }

  @Test
  void anExecutorThatWasShutDownEndsTheWatch() {
    AtomicBoolean hasRun = new AtomicBoolean();
    Executor once =
        task -> {
          if (hasRun.getAndSet(true)) {
            throw new RejectedExecutionException("shut down");
          }
          task.run();
        };
    try (PalisadeClient other = clientOn(once)) {
      Watch watch = other.watch(KeyRange.key("k"), all);
      Throwing subscriber = new Throwing(new AssertionError("no item may arrive"));

      watch.subscribe(subscriber);

      assertThat(subscriber.heard)
          .succeedsWithin(PATIENCE)
          .isInstanceOf(RejectedExecutionException.class);
    }
  }
}
