/**
 * The report of a run: one self-contained HTML page made from the files in its directory.
 *
 * <p>Imports the checker's formats. Depends on the files of a run and not on the code that wrote
 * them, so that old runs can be drawn again. {@code ChaosReportTest} shows it best.
 */
@NullMarked
package dev.palisade.harness.internal.report;

import org.jspecify.annotations.NullMarked;
