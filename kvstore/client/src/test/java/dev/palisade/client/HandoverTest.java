package dev.palisade.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class HandoverTest {
  private final List<String> givenBack = new ArrayList<>();
  private final CompletableFuture<String> store = new CompletableFuture<>();
  private final CompletableFuture<String> pending =
      Handover.of(store, name -> name, givenBack::add);

  @Test
  void aLockThatArrivesAfterItsCallerLeftIsGivenBackOnce() {
    Handover.abandon(pending, givenBack::add);
    store.complete("job");
    assertThat(givenBack).containsExactly("job");
  }

  @Test
  void aLockThatArrivesBetweenTheInterruptAndTheCancellationIsGivenBackOnce() {
    store.complete("job");
    Handover.abandon(pending, givenBack::add);
    assertThat(givenBack).containsExactly("job");
  }
}
