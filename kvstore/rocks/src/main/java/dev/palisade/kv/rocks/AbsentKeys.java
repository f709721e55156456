package dev.palisade.kv.rocks;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import com.google.common.hash.Hashing;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.Store;
import dev.palisade.kv.state.store.StoreException;
import dev.palisade.raft.jobs.Job;
import dev.palisade.raft.jobs.Job.Stop;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells without a search that a key has no latest version, as the put of each new key asks. RocksDB
 * would ask a filter in each of some twenty files; this is one Bloom filter for all. A thread
 * builds it once many searches have found nothing, and again when deleted keys have worn it out.
 * Thread-safe.
 *
 * <p>A1: a filter takes the writes from before its scan begins, and answers only after the scan has
 * ended. So it has every key of the store.
 */
final class AbsentKeys {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.state");

  /** A store that closes ends the scan. */
  static final Job BUILDER = Job.queue("key-filter", 1, REPORT).atStop(Stop.finish(0));

  /** More than a start replays, which the scan would slow down. */
  static final long FIRST_MISSES = 50_000;

  /** The bits of a key are in one word, so a question costs one access to memory. */
  private static final int BITS_A_KEY = 4;

  private static final class Filter {
    private final AtomicLongArray words;
    volatile boolean isComplete;

    Filter(int bytes) {
      words = new AtomicLongArray(bytes / Long.BYTES);
    }

    void add(byte[] key) {
      long hash = hashOf(key);
      if (!has(hash)) {
        words.accumulateAndGet(wordOf(hash), bitsOf(hash), (word, bits) -> word | bits);
      }
    }

    boolean has(long hash) {
      return (~words.get(wordOf(hash)) & bitsOf(hash)) == 0;
    }

    private int wordOf(long hash) {
      return (int) ((hash >>> 32) * words.length() >>> 32);
    }

    private static long bitsOf(long hash) {
      long bits = 0;
      for (int i = 0; i < BITS_A_KEY; i++) {
        bits |= 1L << (hash >>> 6 * i);
      }
      return bits;
    }
  }

  private final Supplier<Store> snapshots;
  private final int bytes;
  private final Executor builder;
  private volatile @Nullable Filter filter;

  /** Negative while a filter is being built. */
  private long missesLeft = FIRST_MISSES;

  /**
   * @param bytes of the filter; with one for each key, it spares 96 % of the searches
   */
  AbsentKeys(Supplier<Store> snapshots, int bytes, Executor builder) {
    this.snapshots = snapshots;
    this.bytes = bytes;
    this.builder = builder;
  }

  /** False if the store must be searched. */
  boolean isAbsent(byte[] key) {
    Filter now = filter;
    return now != null && now.isComplete && isLatest(key) && !now.has(hashOf(key));
  }

  /** Call it after each write. */
  void written(Batch batch) {
    Filter now = filter;
    if (now == null) {
      return;
    }
    for (Batch.Change change : batch.changes()) {
      if (change instanceof Batch.Change.Put put && isLatest(put.key())) {
        now.add(put.key());
      }
    }
  }

  /** Call it after rows have entered the store in another way. */
  void forget() {
    filter = null;
  }

  /** A search has found nothing. */
  synchronized void missed(byte[] key) {
    if (isLatest(key) && --missesLeft == 0) {
      Filter next = new Filter(bytes);
      filter = next; // Keeps A1.
      builder.execute(() -> build(next));
    }
  }

  private void build(Filter next) {
    long keys = 0;
    try (Store snapshot = snapshots.get();
        Store.Cursor rows =
            snapshot.scan(
                new byte[] {Layout.LATEST},
                Layout.endOf(Layout.LATEST),
                Store.Direction.ASCENDING)) {
      for (; rows.valid(); rows.next(), keys++) {
        next.add(rows.key());
      }
      next.isComplete = true;
    } catch (StoreException e) {
      LOG.debug(
          "new keys need a search: {}",
          e.getMessage()); // The store closes, or its reads report it.
    } finally {
      synchronized (this) {
        // These searches cost several times the next scan.
        missesLeft = Math.max(FIRST_MISSES, keys);
      }
    }
  }

  private static boolean isLatest(byte[] key) {
    return key.length > 0 && key[0] == Layout.LATEST;
  }

  /** Keys that a client makes collide only cost their search. */
  private static long hashOf(byte[] key) {
    return Hashing.farmHashFingerprint64().hashBytes(key).asLong();
  }
}
