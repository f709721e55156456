/**
 * Locks and elections: who holds one, who waits, and the hand-over. {@code LockCommands} passes a
 * released lock to the next waiter with a new token, and a {@code LockWatcher} hears of it, so that
 * the edge can answer that waiter.
 *
 * <p>Imports {@code fence}, {@code lease}, {@code keys}, {@code command} and {@code store}. {@code
 * HandoversTest} shows hand-overs.
 */
@NullMarked
package dev.palisade.kv.state.lock;

import org.jspecify.annotations.NullMarked;
