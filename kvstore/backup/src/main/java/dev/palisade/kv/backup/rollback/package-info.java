/**
 * Notices at a node's start that its folder is older than its cluster's archive.
 *
 * <p>Imports {@code archive}, {@code ship} and the replica. {@code RollbackCheckTest} shows it.
 */
@NullMarked
package dev.palisade.kv.backup.rollback;

import org.jspecify.annotations.NullMarked;
