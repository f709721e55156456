/**
 * The server's edge: all decisions between a client's stream and the replica. {@code Edge} is the
 * entry point and wires all objects. An operation arrives in a {@code ClientStream} or a {@code
 * ClientCall}, and {@code Operations} passes it to its subject: {@code write}, {@code read}, {@code
 * lock}, {@code lease} or {@code session}. A follower passes to the leader what only that can do,
 * in {@code forward}. Watches have streams of their own, in {@code watch}. {@code Maintenance} does
 * the leader's periodic work. Pure: the time, the client's stream, the thread that serves clients
 * and the thread for long reads are {@code Ports}.
 *
 * <p>Imports its subpackages, which never import it. All of them may import the replica, the state
 * machine and the wire contract of clients. {@code ClientStreamTest} shows an operation from end to
 * end in one thread.
 */
@NullMarked
package dev.palisade.kv.edge;

import org.jspecify.annotations.NullMarked;
