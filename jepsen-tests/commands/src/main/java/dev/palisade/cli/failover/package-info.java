/**
 * Measures how long puts fail after the leader fails: kills, pauses or cuts off one leader after
 * another, and measures each gap.
 *
 * <p>Imports {@code cli.rig}, {@code cli.bench} and the harness' network. {@code GapsTest} shows
 * how the gaps are summarized, {@code FailoverIT} the command.
 */
@NullMarked
package dev.palisade.cli.failover;

import org.jspecify.annotations.NullMarked;
