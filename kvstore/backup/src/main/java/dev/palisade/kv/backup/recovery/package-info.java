/**
 * Creates new clusters from a backup, or from the only surviving node, and converts the folders of
 * a cluster from an earlier format.
 *
 * <p>May import backup files, the state in RocksDB, the log and its files. Start with {@code
 * NewNodeTest}.
 */
@NullMarked
package dev.palisade.kv.backup.recovery;

import org.jspecify.annotations.NullMarked;
