/**
 * Holds today's build against the records of the releases. {@link
 * dev.palisade.compatibility.Breaks} lists the differences that are intended.
 *
 * <p>Shown best by {@code BreaksTest}.
 */
@NullMarked
package dev.palisade.compatibility;

import org.jspecify.annotations.NullMarked;
