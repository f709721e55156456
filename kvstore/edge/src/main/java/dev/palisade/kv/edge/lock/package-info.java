/**
 * Calls that wait for a lock. When the state passes a lock on, it tells {@code LockWaiters}, and
 * the {@code AwaitedLock} of the next holder answers with its token. An {@code ObservedLock} waits
 * for any new holder. {@code LeaseAndLockRounds} does the same for locks whose leases run out.
 * Taking and releasing a lock are mutations like all others.
 *
 * <p>Imports {@code lease}, {@code call}, {@code admission}, {@code observe}, {@code node} and
 * {@code wire}. {@code LeasesAndLocksTest} shows hand-overs, and {@code LockWaitersTest} what
 * waiting costs.
 */
@NullMarked
package dev.palisade.kv.edge.lock;

import org.jspecify.annotations.NullMarked;
