/**
 * Runs programs that were written for the Java libraries of the newest release with today's
 * libraries.
 *
 * <p>The programs are in {@code released/VERSION/libraries}, and never change. Each public static
 * method is a case, which may take a {@link dev.palisade.compatibility.libraries.Node}. Those for
 * the next release collect in {@code unreleased/libraries}, and move when it is frozen. The public
 * types here are what the programs use, so keep their methods.
 *
 * <p>{@code LibraryProgramsIT} runs them. {@code -Dpalisade.libraries=CHECKOUT} takes the libraries
 * from another built checkout, to show that a program passes with its own release.
 */
@NullMarked
package dev.palisade.compatibility.libraries;

import org.jspecify.annotations.NullMarked;
