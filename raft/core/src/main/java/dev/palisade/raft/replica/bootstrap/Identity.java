package dev.palisade.raft.replica.bootstrap;

import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The result of a bootstrap.
 *
 * @param initial the configuration in force until the log or a snapshot has one
 * @param charter null if the cluster was not founded by a bootstrap
 */
public record Identity(
    long clusterId, NodeId self, Membership initial, @Nullable Charter charter) {}
