/**
 * What all operations share, whatever their subject. {@code Calls} admits one, an {@code InFlight}
 * makes sure that it ends once, and {@code Answers} gives its result to the caller's {@code Reply}.
 * A {@code Reading} first waits until it may read the state. A caller with {@code Patience} waits
 * where others are refused. {@code Routing} says who is served by any node. {@code IdentityCheck}
 * refuses what belongs to another cluster, and {@code VisibleResult} hides what the caller's roles
 * do not show.
 *
 * <p>Imports {@code audit}, {@code admission}, {@code observe}, {@code node} and {@code wire}.
 * {@code OperationsTest} shows the ways in which an operation ends.
 */
@NullMarked
package dev.palisade.kv.edge.call;

import org.jspecify.annotations.NullMarked;
