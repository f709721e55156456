package dev.palisade.kv.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.state.store.StoreException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(20)
class OpenSnapshotsTest {
  private final OpenSnapshots snapshots = new OpenSnapshots();

  @Test
  void theStoreIsClosedWhenTheLastReaderHasLeft() throws Exception {
    snapshots.begin();
    snapshots.begin();
    CompletableFuture<Void> closed = CompletableFuture.runAsync(snapshots::end);
    while (mayRead()) {
      Thread.onSpinWait();
    }

    snapshots.ended();
    assertThat(closed).isNotDone();
    snapshots.ended();
    closed.get(10, TimeUnit.SECONDS);
  }

  @Test
  void nobodyBeginsToReadAStoreThatIsBeingClosed() {
    snapshots.end();

    assertThatThrownBy(snapshots::begin)
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("being closed");
    assertThatThrownBy(snapshots::requireOpen).isInstanceOf(StoreException.class);
  }

  @Test
  void anInterruptionEndsTheWaitForReadersNoEarlier() throws Exception {
    snapshots.begin();
    CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
    Thread closing =
        Thread.ofPlatform()
            .start(
                () -> {
                  snapshots.end();
                  interrupted.complete(Thread.currentThread().isInterrupted());
                });
    while (mayRead()) {
      Thread.onSpinWait();
    }

    closing.interrupt();
    assertThat(interrupted).isNotDone();
    snapshots.ended();

    assertThat(interrupted.get(10, TimeUnit.SECONDS)).as("it is still known").isTrue();
  }

  private boolean mayRead() {
    try {
      snapshots.requireOpen();
      return true;
    } catch (StoreException closing) {
      return false;
    }
  }
}
