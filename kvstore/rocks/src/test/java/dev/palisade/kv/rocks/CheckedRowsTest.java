package dev.palisade.kv.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.state.StateSummary;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.StateDamagedException;
import dev.palisade.kv.state.store.Store;
import dev.palisade.kv.state.store.StoreException;
import dev.palisade.raft.Snapshot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a start checks all rows, and what that finds. */
class CheckedRowsTest {
  @TempDir Path folder;

  private record Row(byte[] key, byte[] value) {}

  /** 0.4.0 copied a memtable in the order of its keys, and so the position first. */
  @Test
  void everyPartOfAMemtableIsDamageAlthoughItsHashIsThatOfThePeers() throws IOException {
    try (Replica peer = new Replica(folder.resolve("peer"));
        Replica torn = new Replica(folder.resolve("torn"))) {
      Entries.put(peer.state, 8);
      Entries.put(torn.state, 3);
      Store store = torn.kept.store();
      List<Row> missing = rowsThatDiffer(peer.kept.store(), store);
      assertThat(missing.getFirst().key()).isEqualTo(Layout.POSITION_KEY);

      for (Row row : missing.subList(0, missing.size() - 1)) {
        put(store, row);
        assertThat(StateSummary.of(store).stateHash()).isEqualTo(peer.hash());
        assertThatThrownBy(torn.kept::checkRowsIfInDoubt).isInstanceOf(StateDamagedException.class);
      }

      put(store, missing.getLast());
      torn.kept.checkRowsIfInDoubt();
    }
  }

  @Test
  void aCheckedStateIsNotReadAgainAfterACrash() {
    Replica first = checkedReplica();
    loseARow(first);
    first.kept.abandon();

    try (RocksState again = RocksState.open(folder)) {
      again.checkRowsIfInDoubt();
    }
  }

  @Test
  void anErrorOfTheStoreMakesTheNextStartCheck() throws IOException {
    Replica first = checkedReplica();
    loseARow(first);
    // A memtable finds no place for its file.
    Path database = folder.resolve("db-1");
    Path away = Files.move(database, folder.resolve("away"));
    Files.createFile(database);
    Entries.put(first.state, 1);
    assertThatThrownBy(first.kept.store()::flush).isInstanceOf(StoreException.class);
    first.kept.abandon();
    Files.delete(database);
    Files.move(away, database);

    assertTheNextStartFindsDamage();
  }

  @Test
  void soDoesAnInstalledSnapshot(@TempDir Path other) throws IOException {
    try (Replica sender = new Replica(other);
        Replica receiver = checkedReplica()) {
      Entries.put(sender.state, 5);
      loseARow(sender);
      Snapshot snapshot = sender.kept.take(Entries.INITIAL);
      assertThat(receiver.fetch(snapshot, sender, Long.MAX_VALUE)).isTrue();
      receiver.state.restore(snapshot);
    }

    assertTheNextStartFindsDamage();
  }

  @Test
  void aCheckDoesNotCountIfAnErrorCameMeanwhile() {
    CheckedMark mark = new CheckedMark(folder);
    long removals = mark.removals();

    mark.remove();
    mark.set(removals);

    assertThat(mark.exists()).isFalse();
  }

  private Replica checkedReplica() {
    Replica replica = new Replica(folder);
    Entries.put(replica.state, 3);
    replica.kept.checkRowsIfInDoubt();
    return replica;
  }

  private void assertTheNextStartFindsDamage() {
    try (RocksState again = RocksState.open(folder)) {
      assertThatThrownBy(again::checkRowsIfInDoubt).isInstanceOf(StateDamagedException.class);
    }
  }

  private static void loseARow(Replica replica) {
    Batch loss = new Batch();
    loss.delete(Layout.key(Layout.LATEST, "key-1".getBytes(StandardCharsets.UTF_8)));
    replica.kept.store().write(loss);
    replica.kept.store().flush();
  }

  private static List<Row> rowsThatDiffer(Store newer, Store older) {
    List<Row> rows = new ArrayList<>();
    byte[] end = Layout.endOf(Layout.ACCESS);
    try (Store.Cursor all = newer.scan(new byte[0], end, Store.Direction.ASCENDING)) {
      for (; all.valid(); all.next()) {
        if (!Arrays.equals(all.value(), older.get(all.key()))) {
          rows.add(new Row(all.key(), all.value()));
        }
      }
    }
    return rows;
  }

  private static void put(Store store, Row row) {
    Batch batch = new Batch();
    batch.put(row.key(), row.value());
    store.write(batch);
  }
}
