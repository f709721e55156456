/**
 * Connects the client's engine to the nodes: one thread, connections and streams over gRPC and
 * Netty. Internal to the client; it may change at any time.
 *
 * <p>Everything here runs on the thread of the {@link dev.palisade.client.internal.transport.Loop},
 * which also reads and writes the sockets. So it needs no locks, and calls that arrive while the
 * thread is busy are sent together afterwards. Classes that other threads may use say so. The
 * package decides nothing about a call; the engine does.
 *
 * <p>Imports the engine, the wire contract, gRPC and Netty. Start reading at {@code FailoverTest}.
 */
@NullMarked
package dev.palisade.client.internal.transport;

import org.jspecify.annotations.NullMarked;
