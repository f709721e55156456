/**
 * The node as the edge sees it: who leads, the turns that serve clients, and the reads and commands
 * that the node asks of its own replica.
 *
 * <p>Imports {@code wire}. {@code OperationsTest} shows a node that does not lead.
 */
@NullMarked
package dev.palisade.kv.edge.node;

import org.jspecify.annotations.NullMarked;
