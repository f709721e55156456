/**
 * Decides when a cluster restores its archive as a test, and what follows from the result. Pure.
 *
 * <p>May import the archive and the clock. Start with {@code RehearserTest}.
 */
@NullMarked
package dev.palisade.kv.backup.rehearsal;

import org.jspecify.annotations.NullMarked;
