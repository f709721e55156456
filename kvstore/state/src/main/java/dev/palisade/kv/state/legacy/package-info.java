/**
 * What entries below feature level 5 mean, where that differs from today. Frozen: their bytes,
 * texts and order of checks decide the state hash of every old log.
 *
 * <p>Imports {@code keys} and what that imports. {@code OldLogTest} replays the logs of all
 * releases.
 */
@NullMarked
package dev.palisade.kv.state.legacy;

import org.jspecify.annotations.NullMarked;
