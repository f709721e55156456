/**
 * Lamport stamps and vector clocks for the traces of the simulator and the histories of the
 * harness. They never decide anything. Imports the history. {@code StampTest} shows it best.
 */
@NullMarked
package dev.palisade.checker.internal.causal;

import org.jspecify.annotations.NullMarked;
