/**
 * Drivers of ZooKeeper and RheaKV for {@code palisade bench compare}, and a server for RheaKV,
 * which has none of its own. A driver defines how its system puts and gets; everything else is
 * {@code cli.driver}, compiled from the sources of the palisade command.
 *
 * <p>Only the Maven profile {@code peers} builds this module. Imports {@code cli.bench} and {@code
 * cli.driver}; {@code DriverTest} shows what a driver prints.
 */
@NullMarked
package dev.palisade.peers;

import org.jspecify.annotations.NullMarked;
