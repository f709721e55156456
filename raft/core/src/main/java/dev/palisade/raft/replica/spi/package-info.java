/**
 * What a replica needs from the program around it ({@code Transport}, {@code SnapshotStore} and
 * {@code ReplicaListener}), and the messages that pass through them.
 *
 * <p>Imports no other package of the replica. {@code ReplicaRunsTest} runs replicas on them.
 */
@NullMarked
package dev.palisade.raft.replica.spi;

import org.jspecify.annotations.NullMarked;
