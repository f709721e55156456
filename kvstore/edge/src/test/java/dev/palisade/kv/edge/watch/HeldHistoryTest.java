package dev.palisade.kv.edge.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.state.RestorableStateMachine;
import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.kv.state.store.StateStorage;
import dev.palisade.kv.state.store.Store;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.Snapshot;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which views of the store a node holds for its watches. The first put makes revision 2. */
class HeldHistoryTest {
  private static final long NOBODY = Long.MAX_VALUE;

  private final OneNode clock = new OneNode(OneNode.SETTINGS);
  private final Store store = counted(new MemoryStore());
  private final RestorableStateMachine state =
      new RestorableStateMachine(proxy(StateStorage.class, (_, _, _) -> store));
  private boolean lacksSpace;
  private final HeldHistory held = new HeldHistory(state::machine, () -> lacksSpace, clock);
  private int openViews;

  HeldHistoryTest() throws IOException {
    held.open();
  }

  @Test
  void theStepsOfACompactionShareAViewWhichEndsWhenAllHavePassed() {
    put();
    put();
    apply(new Command.Compact(2));
    apply(new Command.Compact(3));
    assertThat(openViews).isOne();

    release(4, 3);
    assertThat(has(3)).isTrue();

    release(4, 4);
    assertThat(openViews).isZero();
  }

  @Test
  void nothingIsHeldWhileNobodyWatches() {
    putAndCompact();
    held.close();
    putAndCompact();

    assertThat(openViews).isZero();
  }

  @Test
  void aFullNodeWaitsLongerThanHalfAMinuteOnlyForItsOwnReads() {
    lacksSpace = true;
    putAndCompact();
    putAndCompact();
    clock.sleep(29_000);
    release(3, 2);
    assertThat(has(2)).isTrue();

    clock.sleep(1_000);
    release(3, 2);

    assertThat(List.of(has(2), has(3))).containsExactly(false, true);
  }

  @Test
  void atTheLimitTheOldestViewEndsUnlessAllWatchesNeedIt() {
    for (int i = 0; i < 1_025; i++) {
      putAndCompact();
    }
    assertThat(has(2)).isTrue();

    release(1_027, 2);
    putAndCompact();

    assertThat(List.of(has(2), has(3), has(1_027))).containsExactly(false, true, true);
    assertThat(openViews).isEqualTo(1_024);
    release(1_028, NOBODY);
    assertThat(openViews).isZero();
  }

  @Test
  void aSnapshotEndsTheViewsButTheNextCompactionIsHeld() throws IOException {
    putAndCompact();

    state.restore(new Snapshot(state.applied(), Membership.ofVoters(List.of(new NodeId(1))), ""));
    putAndCompact();

    assertThat(List.of(has(2), has(3))).containsExactly(false, true);
    assertThat(openViews).isOne();
  }

  private void release(long shared, long lagging) {
    held.release(shared, lagging, clock.monotonicNanos());
  }

  private boolean has(long revision) {
    try (StateView view = held.viewFrom(revision)) {
      return view.changes().compactedRevision() < revision
          && view.changes().open(revision).size() == 1;
    }
  }

  private void putAndCompact() {
    put();
    apply(new Command.Compact(state.machine().revision()));
  }

  private void put() {
    apply(new Command.Put(new byte[1], new byte[1], List.of(), false));
  }

  private void apply(Command command) {
    EntryId id = new EntryId(state.appliedIndex() + 1, 1);
    ByteBuffer payload = RequestCodec.encode(new Request(null, command));
    assertThat(state.apply(List.of(new Entry(id, EntryKind.COMMAND, 1, payload)))).hasSize(1);
  }

  private Store counted(Store rows) {
    return proxy(
        Store.class,
        (_, method, arguments) -> {
          if (method.getName().equals("snapshot")) {
            openViews++;
            return counted(rows.snapshot());
          }
          openViews -= method.getName().equals("close") ? 1 : 0;
          return method.invoke(rows, arguments);
        });
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
