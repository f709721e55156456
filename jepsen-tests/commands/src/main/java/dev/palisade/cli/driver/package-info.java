/**
 * One process that measures one system: fills it, warms it up, measures it at each level, and
 * prints a line for each. The drivers of all systems that {@code palisade bench compare} measures
 * run this code, so they differ only in the calls that they make.
 *
 * <p>Imports {@code cli.bench} and {@code cli.output} alone: {@code jepsen-tests/peers} compiles
 * these sources too. {@code DriverTest} shows a run.
 */
@NullMarked
package dev.palisade.cli.driver;

import org.jspecify.annotations.NullMarked;
