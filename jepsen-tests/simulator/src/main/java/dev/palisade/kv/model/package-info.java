/**
 * A second implementation of the key-value state, as simple as possible: it keeps every version of
 * every key, and fences and sessions in maps, without store, batches or cache. {@code ModelTest}
 * compares the state machine with it for random requests, and the simulator does so in every run.
 *
 * <p>May import the commands, outcomes and limits of {@code dev.palisade.kv.state}, and nothing of
 * how the state machine works. Only the simulator and tests import it.
 */
@NullMarked
package dev.palisade.kv.model;

import org.jspecify.annotations.NullMarked;
