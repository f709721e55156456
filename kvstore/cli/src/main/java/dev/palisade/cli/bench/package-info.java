/**
 * Loads: a closed loop that keeps a number of operations in flight, an open one that starts them at
 * a rate, histograms of their latencies, and the {@code ResultTable} in which every measurement
 * reports. Does not know what an operation is; imports only {@code cli.output}.
 *
 * <p>{@code ClosedLoopTest} and {@code OpenLoopTest} show the loops on operations that are
 * completed by hand.
 */
@NullMarked
package dev.palisade.cli.bench;

import org.jspecify.annotations.NullMarked;
