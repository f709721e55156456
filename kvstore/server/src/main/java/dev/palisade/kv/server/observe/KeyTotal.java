package dev.palisade.kv.server.observe;

import dev.palisade.kv.edge.read.RangeReader.LongRead;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.StateView;
import java.lang.ref.WeakReference;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;

/**
 * The number of keys, which the state does not store. The first question has them counted in the
 * background, and later ones add the changes since. Only for the applying thread.
 */
public final class KeyTotal {
  private final BiConsumer<StateView, LongRead> reader;

  /** A snapshot replaces the machine, and its caches must not stay. */
  private WeakReference<KvStateMachine> counted = new WeakReference<>(null);

  private CompletableFuture<Long> whenOpened = new CompletableFuture<>();

  public KeyTotal(BiConsumer<StateView, LongRead> reader) {
    this.reader = reader;
  }

  /** Empty until they are counted. */
  OptionalLong of(KvStateMachine machine) {
    long growth = machine.keyChanges().growth();
    if (!counted.refersTo(machine) || whenOpened.isCancelled()) {
      counted = new WeakReference<>(machine);
      CompletableFuture<Long> count = new CompletableFuture<>();
      whenOpened = count;
      reader.accept(
          machine.view(),
          LongRead.of(view -> count.complete(view.countKeys() - growth), _ -> count.cancel(false)));
    }
    return whenOpened.state() == Future.State.SUCCESS
        ? OptionalLong.of(whenOpened.resultNow() + growth)
        : OptionalLong.empty();
  }
}
