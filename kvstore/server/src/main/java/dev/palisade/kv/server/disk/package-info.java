/**
 * Looks after the disk of a node: measures its room, frees space, and lets the nodes take turns at
 * heavy writes.
 *
 * <p>Imports the edge, the replica, the state, its store and the settings. {@code FullStateTest}
 * shows it.
 */
@NullMarked
package dev.palisade.kv.server.disk;

import org.jspecify.annotations.NullMarked;
