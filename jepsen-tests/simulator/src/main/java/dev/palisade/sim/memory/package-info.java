/**
 * Crowds of impatient callers at small nodes, and the oracle for the bytes that their calls keep
 * alive. Imports the simulated world with its faults, clients and oracles. {@code
 * MemoryOfCallsTest} shows it.
 */
@NullMarked
package dev.palisade.sim.memory;

import org.jspecify.annotations.NullMarked;
