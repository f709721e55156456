package dev.palisade.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.palisade.application.BlockingCallbacks;
import dev.palisade.proto.kv.Operation;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Callbacks that block or throw. A blocked one returns only when its test lets it. */
@Timeout(120)
final class CallbacksTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration SHORT = Duration.ofMillis(50);
  private static final ReadOptions HURRIED = ReadOptions.linearizable().withTimeout(SHORT);

  private final FakeStore store = new FakeStore();
  private final FakeNode node = FakeNode.leading(store);
  private final Warnings warnings = new Warnings();
  private final CompletableFuture<Boolean> blocks = new CompletableFuture<>();
  private final CompletableFuture<Boolean> mayReturn = new CompletableFuture<>();
  private final BlockingCallbacks application = new BlockingCallbacks(blocks, mayReturn);
  private final ExecutorService executor = Executors.newSingleThreadExecutor();

  @AfterEach
  void stop() {
    mayReturn.complete(true);
    executor.shutdownNow();
    warnings.close();
    node.close();
  }

  private PalisadeClientBuilder builder() {
    return PalisadeClient.builder().endpoints(node.endpoint()).timeout(PATIENCE);
  }

  /** This class is in the client's package, so its methods count as the client's own work. */
  private boolean slowOwnWork(Object unused) {
    blocks.complete(true);
    return mayReturn.join();
  }

  private void blockACallbackOf(PalisadeClient client) {
    var unused = Scripts.readThen(client, node, store, application::block);
    blocks.join();
  }

  @Test
  void callsEndAtTheirDeadlinesWhileACallbackBlocksAndItIsNamed() {
    try (PalisadeClient client = builder().build()) {
      var unused = Scripts.readThen(client, node, store, application::named);
      blocks.join();
      CompletableFuture<PutResult> put =
          client.putAsync(Bytes.of("k"), Bytes.of("v"), WriteOptions.none().withTimeout(SHORT));

      assertThatThrownBy(() -> client.get("k", HURRIED))
          .isInstanceOf(TimedOutException.class)
          .hasMessageContaining("BlockingCallbacks.named blocks the client's thread");
      assertThat(put)
          .failsWithin(PATIENCE)
          .withThrowableOfType(ExecutionException.class)
          .withCauseInstanceOf(UnknownOutcomeException.class);
      await().until(() -> warnings.texts().toString().contains("BlockingCallbacks.named blocks"));

      mayReturn.complete(true);
      assertThat(client.get("k").kv()).as("nothing is sent after its deadline").isEmpty();
    }
  }

  @Test
  void aCallbackIsNamedAlthoughNoCallIsOverdue() {
    try (PalisadeClient client = builder().build()) {
      var unused = Scripts.readThen(client, node, store, application::alone);

      await()
          .atMost(PATIENCE)
          .until(() -> warnings.texts().toString().contains("BlockingCallbacks.alone blocks"));
      mayReturn.complete(true);
    }
  }

  @Test
  void slowWorkOfTheClientItselfEndsCallsTooButBlamesNoCallback() {
    try (PalisadeClient client = builder().build()) {
      var unused = Scripts.readThen(client, node, store, this::slowOwnWork);
      blocks.join();

      assertThatThrownBy(() -> client.get("k", HURRIED))
          .isInstanceOf(TimedOutException.class)
          .hasMessageContaining("the client's thread is held up")
          .hasMessageNotContaining("callback");
      mayReturn.complete(true);
    }
  }

  @Test
  void theCallbackOfAnOverdueCallMayBlockToo() {
    try (PalisadeClient client = builder().build()) {
      blockACallbackOf(client);
      CompletableFuture<Boolean> second = new CompletableFuture<>();
      Thread caller = Thread.currentThread();
      var unused =
          client
              .getAsync(Bytes.of("k"), HURRIED)
              .handle(
                  (answer, failure) ->
                      second.complete(true)
                          && !Thread.currentThread().equals(caller)
                          && mayReturn.join());
      second.join();

      assertThatThrownBy(() -> client.get("k", HURRIED)).isInstanceOf(TimedOutException.class);
      mayReturn.complete(true);
    }
  }

  @Test
  @Tag("long")
  void aCallToOneNodeEndsAtItsDeadlineToo() {
    try (PalisadeClient client = builder().timeout(Duration.ofSeconds(5)).build()) {
      client.status(node.endpoint());
      blockACallbackOf(client);

      assertThatThrownBy(() -> client.status(node.endpoint()))
          .isInstanceOf(TimedOutException.class);
      mayReturn.complete(true);
    }
  }

  @Test
  void answersThatWaitedBehindACallbackArriveInTheirOrder() {
    try (PalisadeClient client = builder().build()) {
      blockACallbackOf(client);
      List<Integer> heard = new CopyOnWriteArrayList<>();
      for (int call = 0; call < 20; call++) {
        int number = call;
        var unused = client.getAsync(Bytes.of("k")).thenRun(() -> heard.add(number));
      }
      assertThatThrownBy(() -> client.get("k", HURRIED)).isInstanceOf(TimedOutException.class);
      assertThat(heard).isEmpty();

      mayReturn.complete(true);

      await().atMost(PATIENCE).until(() -> heard.size() == 20);
      assertThat(heard).isSorted();
    }
  }

  @Test
  void aBlockedExecutorStopsNoBlockingCallAndNoDeadline() {
    try (PalisadeClient client = builder().callbackExecutor(executor).build()) {
      blockACallbackOf(client);

      assertThat(client.put("k", "v").revision()).isPositive();
      node.follow(operation -> operation.hasGet() ? null : store.apply(operation));
      assertThat(client.getAsync(Bytes.of("k"), HURRIED))
          .failsWithin(PATIENCE)
          .withThrowableOfType(ExecutionException.class)
          .withCauseInstanceOf(TimedOutException.class);
      await()
          .until(
              () ->
                  warnings
                      .texts()
                      .toString()
                      .contains("runs the callback " + BlockingCallbacks.class.getName()));
    }
  }

  @Test
  void aFutureCompletesAlthoughItsExecutorWasShutDown() {
    executor.shutdown();
    try (PalisadeClient client =
        builder().timeout(Duration.ofHours(1)).callbackExecutor(executor).build()) {
      assertThat(client.putAsync(Bytes.of("k"), Bytes.of("v"))).succeedsWithin(PATIENCE);
      assertThat(warnings.texts()).anyMatch(text -> text.contains("RejectedExecutionException"));
    }
  }

  @Test
  void whateverAListenerThrowsIsLoggedAndTheOthersStillHear() {
    Throwable atBegin = new NoClassDefFoundError("example/Meter");
    Throwable atEnd = new IOException("as from Kotlin");
    Throwable ofTracer = new AssertionError("no span");
    List<Operation.RequestCase> heard = new CopyOnWriteArrayList<>();
    try (PalisadeClient client =
        builder()
            .traceParent(() -> raise(ofTracer))
            .onCalls(request -> raise(atBegin))
            .onCalls(request -> (answer, failure) -> raise(atEnd))
            .onCalls(request -> (answer, failure) -> heard.add(request.getRequestCase()))
            .build()) {
      client.put("k", "v");
      node.follow(operation -> null);
      assertThatThrownBy(() -> client.get("k", HURRIED)).isInstanceOf(TimedOutException.class);
    }

    assertThat(heard).containsExactly(Operation.RequestCase.PUT, Operation.RequestCase.GET);
    assertThat(List.of(atBegin, atEnd, ofTracer)).allMatch(warnings::has);
  }

  @Test
  void aProbeThatThrowsFailsAndIsLogged() {
    Throwable thrown = new IOException("no disk");

    assertThat(Probes.NONE.and(() -> raise(thrown)).isHealthy()).isFalse();
    assertThat(warnings.has(thrown)).isTrue();
  }

  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  private static <R, T extends Throwable> R raise(Throwable thrown) throws T {
    throw (T) thrown;
  }
}
