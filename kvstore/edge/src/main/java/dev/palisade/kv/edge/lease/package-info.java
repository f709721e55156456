/**
 * The time of leases, which only the leader measures. A {@code Renewal} restarts it in the {@code
 * LeaseClock}, and {@code Leases} proposes to end those that have run out.
 *
 * <p>Imports {@code call}, {@code node} and {@code wire}. {@code LeaseTimingTest} shows when a
 * lease ends.
 */
@NullMarked
package dev.palisade.kv.edge.lease;

import org.jspecify.annotations.NullMarked;
