/**
 * The objects of an archive, and which moments they restore. Pure.
 *
 * <p>May import the log and the replica. Start with {@code CatalogTest}.
 */
@NullMarked
package dev.palisade.kv.backup.archive;

import org.jspecify.annotations.NullMarked;
