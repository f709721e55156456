/**
 * Fences: their tokens, their history, and the prefixes that they protect. {@code Fences} issues
 * tokens and checks those of writes; docs/build/fences.md says what that guarantees.
 *
 * <p>Imports {@code command} and {@code store}. {@code FencesTest} and {@code ProtectionsTest} show
 * the rules.
 */
@NullMarked
package dev.palisade.kv.state.fence;

import org.jspecify.annotations.NullMarked;
