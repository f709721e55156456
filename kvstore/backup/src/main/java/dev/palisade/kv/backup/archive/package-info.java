/**
 * The objects of an archive, and which moments they restore. Pure.
 *
 * <p>May import the state, the log and the replica. Start with {@code ReplayTest}.
 */
@NullMarked
package dev.palisade.kv.backup.archive;

import org.jspecify.annotations.NullMarked;
