/**
 * Takes snapshots, fetches them from a leader and sends them to followers. {@code Snapshotter} is
 * the passive actor.
 *
 * <p>Imports {@code spi}. {@code SnapshotterTest} shows it.
 */
@NullMarked
package dev.palisade.raft.replica.snapshot;

import org.jspecify.annotations.NullMarked;
