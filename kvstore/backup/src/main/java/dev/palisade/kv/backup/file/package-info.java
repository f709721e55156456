/**
 * A backup as one file, plain or encrypted. May import the state in RocksDB and its snapshots.
 * Start with {@code BackupFileTest}.
 */
@NullMarked
package dev.palisade.kv.backup.file;

import org.jspecify.annotations.NullMarked;
