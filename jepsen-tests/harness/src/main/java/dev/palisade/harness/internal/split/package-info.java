/**
 * Looks for split brain in the files of a run: which node acknowledged what, which nodes were cut
 * off from each other, and what isolated nodes reported about themselves.
 *
 * <p>Imports the checker, {@code cluster} for node numbers, {@code json}, {@code net} for links,
 * and {@code verdict}. {@code CutOffNodesTest} shows it best.
 */
@NullMarked
package dev.palisade.harness.internal.split;

import org.jspecify.annotations.NullMarked;
