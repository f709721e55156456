package dev.palisade.kv.rocks;

import dev.palisade.kv.state.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/**
 * What the open snapshots of a store read. Each begins as a view of the memtables over a snapshot
 * of the files. When a memtable is written, the database passes through the state of each one,
 * which then moves to a newer snapshot of the files. So none keeps a memtable in the heap, however
 * long it stays open. Thread-safe.
 */
final class Moments implements Memtables.Files {
  private final RocksDB db;
  private final TableFiles files;
  private final Function<RocksDBException, StoreException> failed;
  private final Set<Moment> open = ConcurrentHashMap.newKeySet();

  /** Together they are the whole store. They stay valid until their moment is closed. */
  record Rows(Memtables.View recent, Snapshot ofFiles, ReadOptions asOf) {}

  Moments(RocksDB db, TableFiles files, Function<RocksDBException, StoreException> failed) {
    this.failed = failed;
    this.db = db;
    this.files = files;
  }

  Moment now(Memtables memtables) {
    while (true) {
      Memtables.View recent = memtables.view();
      // Files may be ingested before an empty table is written, so a moment must not wait for it.
      Moment moment = new Moment(recent.withoutEmpty());
      open.add(moment);
      if (recent.fitsFiles()) {
        return moment;
      }
      moment.close();
    }
  }

  @Override
  public void add(Memtable table) {
    int[] limits =
        open.stream()
            .mapToInt(each -> each.rows.recent().limitIn(table))
            .filter(limit -> limit != Memtable.NONE && limit != table.end())
            .distinct()
            .sorted()
            .toArray();
    try {
      files.add(table, limits, limit -> open.forEach(each -> each.moveIfAt(table, limit)));
    } catch (RocksDBException failure) {
      throw failed.apply(failure);
    }
  }

  @Override
  public void added(Memtable table) {
    open.forEach(each -> each.moveIfAt(table, table.end()));
  }

  /** Call it before the database is closed, once nobody reads. */
  void closeAll() {
    open.forEach(Moment::close);
  }

  /** The store at one time. */
  final class Moment {
    /**
     * One for each snapshot of the files so far, because a read may still use it; none once closed.
     */
    private final List<Runnable> releases = new ArrayList<>();

    private volatile Rows rows;

    private Moment(Memtables.View recent) {
      rows = overFiles(recent);
    }

    Rows rows() {
      return rows;
    }

    synchronized void close() {
      if (!releases.isEmpty()) {
        rows.recent().close();
        releases.forEach(Runnable::run);
        releases.clear();
        open.remove(this);
      }
    }

    private synchronized void moveIfAt(Memtable oldest, int limit) {
      if (!releases.isEmpty() && rows.recent().limitIn(oldest) == limit) {
        rows = overFiles(rows.recent().withoutOldest());
      }
    }

    private Rows overFiles(Memtables.View recent) {
      Snapshot ofFiles = db.getSnapshot();
      ReadOptions asOf = new ReadOptions().setSnapshot(ofFiles);
      releases.add(
          () -> {
            asOf.close();
            db.releaseSnapshot(ofFiles);
            ofFiles.close();
          });
      return new Rows(recent, ofFiles, asOf);
    }
  }
}
