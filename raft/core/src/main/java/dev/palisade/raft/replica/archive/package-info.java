/**
 * Decides what goes into the archive of a cluster, what leaves it, and what it can restore.
 *
 * <p>May import the log and the replica. Start with {@code CatalogTest}.
 */
@NullMarked
package dev.palisade.raft.replica.archive;

import org.jspecify.annotations.NullMarked;
