/**
 * Runs the failure detectors beside a replica ({@code HealthMonitor}), and decides what follows an
 * eviction. Nothing here touches a vote or a quorum.
 *
 * <p>Imports the replica and {@code dev.palisade.raft.detect}. {@code FencePolicyTest} and {@code
 * SparePolicyTest} show the decisions.
 */
@NullMarked
package dev.palisade.raft.replica.health;

import org.jspecify.annotations.NullMarked;
