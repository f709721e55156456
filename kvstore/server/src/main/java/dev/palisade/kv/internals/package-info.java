/**
 * The server's uses of what gRPC and Netty do not promise. Check each after an update of either.
 * {@code ArchitectureTest} keeps their internal classes out of the other packages.
 *
 * <p>Two more places need that check. {@code ClientConnections} extends Netty's socket channel, and
 * {@code WriteHelper} reads its queue. Outside the server, {@code AcceptedConnections} and {@code
 * PeerConnections} close connections past gRPC.
 *
 * <p>Imports etcd's API, for long messages. {@code EtcdPortTest}, {@code LongMessagesTest}, {@code
 * OpenCallsTest} and {@code WriteHelperTest} show whether it still works.
 */
@NullMarked
package dev.palisade.kv.internals;

import org.jspecify.annotations.NullMarked;
