/**
 * Keeps a node with an empty folder out of its cluster if its id has run before.
 *
 * <p>Imports {@code spi} and the log. {@code RosterKeeperTest} shows it.
 */
@NullMarked
package dev.palisade.raft.replica.roster;

import org.jspecify.annotations.NullMarked;
