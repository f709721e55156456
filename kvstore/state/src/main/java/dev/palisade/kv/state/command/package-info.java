/**
 * What the state machine is asked and what it answers: {@code Command}, {@code Query} and {@code
 * Outcome}, their limits, and the bytes of their fields. Refusal texts are part of the state hash,
 * so they never change.
 *
 * <p>Imports {@code store}. {@code CodecsTest} shows the bytes.
 */
@NullMarked
package dev.palisade.kv.state.command;

import org.jspecify.annotations.NullMarked;
