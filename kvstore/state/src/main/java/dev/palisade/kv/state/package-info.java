/**
 * The key-value state machine. {@code KvStateMachine} applies entries, {@code CommandExecutor}
 * passes each command to its subject, and {@code Reads} answers queries. The commands that span
 * several subjects are here too: ending a lease deletes keys and releases locks, and revoking a
 * fence passes its lock on.
 *
 * <p>This package and those below it are pure: no thread, file, clock or randomness. The same
 * entries give the same state, answers and state hash on every replica, however they are batched.
 * docs/internals/formats-state.md describes the rows.
 *
 * <p>Imports the packages below it, which depend on each other in one direction: {@code prefixes},
 * {@code lock}, {@code keys}, then {@code fence}, {@code lease}, {@code session} and {@code auth},
 * then {@code command}, then {@code store}. {@code ModelTest} compares the machine with a naive
 * model.
 */
@NullMarked
package dev.palisade.kv.state;

import org.jspecify.annotations.NullMarked;
