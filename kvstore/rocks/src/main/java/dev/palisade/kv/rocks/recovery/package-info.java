/**
 * Creates new clusters from a backup, or from the only surviving node, and converts the folders of
 * a cluster from an earlier format.
 *
 * <p>May import the state in RocksDB, the log and its files. Start with {@code NewNodeTest}.
 */
@NullMarked
package dev.palisade.kv.rocks.recovery;

import org.jspecify.annotations.NullMarked;
