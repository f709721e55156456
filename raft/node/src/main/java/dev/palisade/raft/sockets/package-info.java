/**
 * The sockets on which a node listens. It imports nothing of Palisade. {@code ListenersTest} shows
 * it best.
 */
@NullMarked
package dev.palisade.raft.sockets;

import org.jspecify.annotations.NullMarked;
