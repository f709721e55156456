/**
 * The leases in the state, and the keys that are attached to them. Their time runs in the edge of
 * the leader; only a log entry ends one.
 *
 * <p>Imports {@code auth}, {@code command}, {@code store} and {@code dev.palisade.kv.access}.
 * {@code GoldenScriptsTest} shows leases from grant to end.
 */
@NullMarked
package dev.palisade.kv.state.lease;

import org.jspecify.annotations.NullMarked;
