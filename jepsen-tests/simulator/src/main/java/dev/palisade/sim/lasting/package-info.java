/**
 * Bad conditions that never end, the clients that must be served meanwhile, and the bounds within
 * which they must. Imports the simulated world with its faults, clients and oracles. {@code
 * LastingProgressTest} shows it.
 */
@NullMarked
package dev.palisade.sim.lasting;

import org.jspecify.annotations.NullMarked;
