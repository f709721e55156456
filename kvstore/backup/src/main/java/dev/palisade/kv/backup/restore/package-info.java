/**
 * Restores states from archives into RocksDB.
 *
 * <p>May import the archive, the state in RocksDB and the log. Start with {@code
 * ArchiveCommandsTest}.
 */
@NullMarked
package dev.palisade.kv.backup.restore;

import org.jspecify.annotations.NullMarked;
