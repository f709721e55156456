/**
 * Decoders under invented inputs. Each {@link dev.palisade.fuzz.Target} is a decoder of bytes that
 * a client, a peer, a disk or a person brings, with what it promises. {@code KeptInputsTest} runs
 * all of them in every build; {@code scripts/fuzz} searches for new inputs.
 */
@NullMarked
package dev.palisade.fuzz;

import org.jspecify.annotations.NullMarked;
