/**
 * Keeps archives in folders and S3 buckets, checks them, and restores states from them.
 *
 * <p>May import the state in RocksDB, the log, and the rules of archives. Start with {@code
 * ArchiveCommandsTest}.
 */
@NullMarked
package dev.palisade.kv.rocks.archive;

import org.jspecify.annotations.NullMarked;
