/**
 * {@code palisade bench leases}: how fast a lock passes to the next waiter, what renewals cost, and
 * how soon many leases end.
 *
 * <p>Imports {@code cli.rig}, {@code cli.base}, {@code cli.output} and the client. {@code BenchIT}
 * shows a run.
 */
@NullMarked
package dev.palisade.cli.leases;

import org.jspecify.annotations.NullMarked;
