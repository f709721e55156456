/**
 * Operations that change the state, such as a put or the release of a lock. {@code Writes} decides
 * whether one goes to the log, and a {@code Mutation} follows it from there to its answer.
 * Compactions are split into steps here.
 *
 * <p>Imports {@code lock}, {@code lease}, {@code session}, {@code call}, {@code admission}, {@code
 * observe}, {@code node} and {@code wire}. {@code OperationsTest} shows how a put ends, and {@code
 * LongAnswersTest} how a long answer finds room.
 */
@NullMarked
package dev.palisade.kv.edge.write;

import org.jspecify.annotations.NullMarked;
