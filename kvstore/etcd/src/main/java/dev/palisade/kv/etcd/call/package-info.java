/**
 * What all services of etcd's API share: the node that they run on, the caller, the way of an
 * operation through the edge, the keys that stand for fences, and etcd's errors.
 *
 * <p>Imports the edge. {@code WaitingRoomTest} shows how a call waits for room.
 */
@NullMarked
package dev.palisade.kv.etcd.call;

import org.jspecify.annotations.NullMarked;
