/**
 * Whether a cluster is well, decided from the statuses of its nodes. {@code palisade health} and
 * the console each collect a {@link dev.palisade.kv.health.ClusterStatus}, and show its {@link
 * dev.palisade.kv.health.Verdict}.
 *
 * <p>Imports the public interface alone, and is pure. {@code VerdictTest} shows it best.
 */
@NullMarked
package dev.palisade.kv.health;

import org.jspecify.annotations.NullMarked;
