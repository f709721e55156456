package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.Scratch;
import dev.palisade.kv.state.store.Store;
import java.util.Arrays;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The versions of a snapshot of the store, in the order in which they were written. It sorts their
 * keys in a {@link Scratch}, and leaves the values in the store. Not thread-safe.
 */
public final class SortedHistory implements AutoCloseable {
  private static final long RUN_BYTES = 1 << 20;

  /** Keys that were copied from a running etcd may share a revision and a sub-number. */
  private static final Comparator<Version> ORDER =
      Comparator.comparingLong(Version::modRevision)
          .thenComparingInt(Version::sub)
          .thenComparing(Version::key, Arrays::compareUnsigned);

  private final Store snapshot;
  private final Scratch scratch;
  private final ExternalSort sort;

  /**
   * Takes the changes from a revision on, and the versions that were live before it.
   *
   * @param pause is called for each version; it may throw to end the work
   */
  public SortedHistory(Store snapshot, long fromRevision, Runnable pause) {
    this.snapshot = snapshot;
    scratch = snapshot.scratch();
    sort = new ExternalSort(ORDER, RUN_BYTES, () -> scratch);
    try {
      collect(fromRevision, pause);
    } catch (RuntimeException e) {
      scratch.close();
      throw e;
    }
  }

  /** The next version, perhaps without its value; null after the last. */
  public @Nullable Version next() {
    Version next = sort.peek();
    if (next != null) {
      sort.next();
    }
    return next;
  }

  public void rewind() {
    sort.rewind();
  }

  public byte[] valueOf(Version version) {
    return Version.storedValue(snapshot, version);
  }

  private void collect(long fromRevision, Runnable pause) {
    Version older = null;
    try (Store.Cursor rows =
        snapshot.scan(
            new byte[] {Layout.HISTORY}, Layout.endOf(Layout.HISTORY), Store.Direction.ASCENDING)) {
      for (; rows.valid(); rows.next()) {
        pause.run();
        Version version = Version.ofHistoryRow(rows.key(), rows.value()).withValue(null);
        boolean isChange = version.modRevision() >= fromRevision;
        if (older != null && (isChange || !Arrays.equals(older.key(), version.key()))) {
          add(older);
        }
        older = isChange || version.isTombstone() ? null : version;
        if (isChange) {
          add(version);
        }
      }
    }
    if (older != null) {
      add(older);
    }
    sort.endRun();
  }

  private void add(Version version) {
    while (!sort.offer(version)) {
      sort.endRun();
    }
  }

  @Override
  public void close() {
    scratch.close();
  }
}
