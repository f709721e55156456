/**
 * Decides what goes into the archive of a cluster, and what leaves it. Pure.
 *
 * <p>May import the archive, the state, the log and the replica. Start with {@code KeeperTest}.
 */
@NullMarked
package dev.palisade.kv.backup.ship;

import org.jspecify.annotations.NullMarked;
