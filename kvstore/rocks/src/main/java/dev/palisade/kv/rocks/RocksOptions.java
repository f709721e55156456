package dev.palisade.kv.rocks;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Logger;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;

/**
 * The configuration of RocksDB. It limits all memory that RocksDB allocates by itself: one block
 * cache, by default of 24 MiB, and what a compaction needs.
 *
 * <p>Each block of a table has a checksum. RocksDB checks it whenever it reads the block from the
 * disk, in lookups, scans and compactions. With paranoid checks, damage is an error of the read and
 * not a gap in its result. Each value in a blob file has a checksum too. A block in the cache was
 * checked when it was loaded.
 */
final class RocksOptions implements AutoCloseable {
  static {
    // Nothing in RocksDB works without options, so loading the library here is enough.
    RocksDB.loadLibrary();
  }

  /**
   * Few shards, because a block that is too large for its shard is read from the disk each time.
   */
  private static final int CACHE_SHARD_BITS = 2;

  private static final int BLOCK_BYTES = 8 << 10;

  /** From 128 KiB on, malloc maps fresh pages each time. */
  private static final int ARENA_BLOCK_BYTES = 96 << 10;

  /** No level has so many files. */
  private static final int NEVER = 1 << 30;

  /** A shorter row costs less in every merge than its own read from a file would. */
  static final int LEAST_BLOB_BYTES = 1 << 10;

  /** About one per cent of the lookups of a missing key read a block for nothing. */
  private static final double BLOOM_BITS_PER_KEY = 10;

  /**
   * The first level's files are soon merged into others: compressing them is not worth its time.
   */
  private static final List<CompressionType> COMPRESSION =
      List.of(CompressionType.NO_COMPRESSION, CompressionType.LZ4_COMPRESSION);

  /** The block cache of a database that is only read. */
  private static final long VIEW_CACHE_BYTES = 8L << 20;

  private final LRUCache blockCache;
  private final BloomFilter bloom = new BloomFilter(BLOOM_BITS_PER_KEY, false);
  private final Options options = new Options();

  private @Nullable Logger nowhere;

  private RocksOptions(long cacheBytes) {
    blockCache = new LRUCache(cacheBytes, CACHE_SHARD_BITS);
    BlockBasedTableConfig tables =
        new BlockBasedTableConfig()
            .setBlockCache(blockCache)
            .setBlockSize(BLOCK_BYTES)
            .setFilterPolicy(bloom)
            .setWholeKeyFiltering(true)
            // Partitioned, so that a file with few lookups takes little room in the cache.
            .setIndexType(IndexType.kTwoLevelIndexSearch)
            .setPartitionFilters(true)
            .setMetadataBlockSize(Math.clamp(cacheBytes >> 12, BLOCK_BYTES, 8 * BLOCK_BYTES))
            .setPinTopLevelIndexAndFilter(true)
            // Indexes and filters are kept in the cache; otherwise their memory would grow with the
            // data.
            .setCacheIndexAndFilterBlocks(true)
            .setCacheIndexAndFilterBlocksWithHighPriority(true)
            .setPinL0FilterAndIndexBlocksInCache(true);
    options
        .setCreateIfMissing(true)
        .setParanoidChecks(true)
        .setForceConsistencyChecks(true)
        .setTableFormatConfig(tables)
        // The memtables of the store decide what is written when. In the order of keys, one thread
        // is fastest.
        .setWriteBufferSize(writeBufferBytes(Memtables.WORTH_A_FILE_BYTES))
        .setArenaBlockSize(ARENA_BLOCK_BYTES)
        .setAllowConcurrentMemtableWrite(false)
        .setMinBlobSize(LEAST_BLOB_BYTES)
        .setBlobFileSize(64L << 20)
        .setBlobCompressionType(CompressionType.LZ4_COMPRESSION)
        // BlobGarbage decides when values move.
        .setBlobGarbageCollectionAgeCutoff(0)
        .setBlobGarbageCollectionForceThreshold(0)
        .setCompressionPerLevel(COMPRESSION)
        .setLevelCompactionDynamicLevelBytes(true)
        .setLevel0FileNumCompactionTrigger(8)
        // No call waits for merges inside RocksDB, where nothing could end the wait; TableFiles
        // waits.
        .setLevel0SlowdownWritesTrigger(NEVER)
        .setLevel0StopWritesTrigger(NEVER)
        .setSoftPendingCompactionBytesLimit(0)
        .setHardPendingCompactionBytesLimit(0)
        // A list reads each blob file in order, so the kernel should read ahead.
        .setAdviseRandomOnOpen(false)
        .setMaxBackgroundJobs(2)
        .setMaxOpenFiles(StoreSizes.LEAST_OPEN_FILES)
        // Files are written to the disk evenly. Bursts would delay the syncs of the log.
        .setBytesPerSync(1 << 20)
        // The store flushes explicitly when it closes; a crash that a test simulates must not
        // flush.
        .setAvoidFlushDuringShutdown(true)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setKeepLogFileNum(3)
        .setMaxLogFileSize(1 << 20)
        .setStatsDumpPeriodSec(0);
  }

  /**
   * A memtable of the store fits, and so becomes one file. It is no larger, because RocksDB wants
   * so much free space on top of what a merge needs, once one has found none.
   */
  private static long writeBufferBytes(int memtableBytes) {
    return 2L * Math.max(memtableBytes, Memtables.WORTH_A_FILE_BYTES);
  }

  /** Options for a database that is written to; creates it if it is missing. */
  static RocksOptions live(StoreSizes sizes) {
    RocksOptions live = new RocksOptions(sizes.blockCacheBytes());
    live.options.setWriteBufferSize(writeBufferBytes(sizes.memtableBytes()));
    // A level that is smaller than one merge of new files would only pass them on.
    live.options.setMaxBytesForLevelBase(64L * sizes.memtableBytes() / 3);
    live.options.setMaxOpenFiles(sizes.openFiles());
    // Otherwise a start would begin with the merge that was waiting for its turn.
    live.options.setLevel0FileNumCompactionTrigger(MergeTurns.FILES_OUT_OF_TURN);
    return live;
  }

  /** The same beside a node's own database: little memory, few open files and short merges. */
  static RocksOptions small() {
    RocksOptions small = new RocksOptions(VIEW_CACHE_BYTES);
    small
        .options
        .setMaxOpenFiles(64)
        .setMaxBytesForLevelBase(64L << 20)
        .setTargetFileSizeBase(16L << 20)
        .setMaxCompactionBytes(128L << 20);
    return small;
  }

  /** Options for a database that is only read; RocksDB writes not even its own log. */
  static RocksOptions view() {
    RocksOptions view = new RocksOptions(VIEW_CACHE_BYTES);
    Logger nowhere =
        new Logger(InfoLogLevel.FATAL_LEVEL) {
          @Override
          protected void log(InfoLogLevel level, String message) {}
        };
    view.nowhere = nowhere;
    view.options.setCreateIfMissing(false).setLogger(nowhere);
    return view;
  }

  /** Valid until {@link #close}. */
  Options forDatabase() {
    return options;
  }

  @Override
  public void close() {
    options.close();
    if (nowhere != null) {
      nowhere.close();
    }
    bloom.close();
    blockCache.close();
  }
}
