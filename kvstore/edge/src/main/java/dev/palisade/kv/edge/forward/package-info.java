/**
 * Calls that a follower passes to its leader. The {@code Forwarder} sends each {@code
 * LeaderRequest}, such as a {@code ForwardedOperation}, through the port {@code Peers}. At the
 * leader, {@code FollowerCalls} runs it at most once, with its caller's proof and on a connection
 * of its own. The follower finds the outcome of a mutation in its own log, so it needs no session,
 * and no answer of a leader that has died. {@code AdminRequests} takes the same way for the actions
 * of operators.
 *
 * <p>Imports {@code call}, {@code admission}, {@code node} and {@code wire}. {@code ForwardingTest}
 * shows three nodes.
 */
@NullMarked
package dev.palisade.kv.edge.forward;

import org.jspecify.annotations.NullMarked;
