/**
 * Converts between the messages of clients and the commands, queries and outcomes of the state
 * machine. {@code WireErrors} has the errors that a client can get. Keeps no state.
 *
 * <p>Imports no other package of the edge. {@code WholeTxnsTest} shows requests and their answers.
 */
@NullMarked
package dev.palisade.kv.edge.wire;

import org.jspecify.annotations.NullMarked;
