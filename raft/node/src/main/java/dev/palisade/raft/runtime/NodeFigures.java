package dev.palisade.raft.runtime;

import dev.palisade.raft.DurationCounts;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.Health;
import dev.palisade.raft.jobs.LoopFigures;
import dev.palisade.raft.transport.PeerFigures;
import java.util.List;
import java.util.SortedMap;

/**
 * The figures of a node's threads, disk and links, for observers.
 *
 * @param loops of the actors
 * @param logSyncs how long the disk took to make writes to the log durable
 * @param unsyncedLogBytes bytes of the log that are not durable yet
 * @param peers the links to the other members
 * @param clusterCommitIndex what the leader has committed, as it said last
 * @param health what the failure detectors know
 * @param awaitedPeers the voters with which it has not been linked both ways since its start
 */
public record NodeFigures(
    List<LoopFigures> loops,
    DurationCounts logSyncs,
    long unsyncedLogBytes,
    SortedMap<NodeId, PeerFigures> peers,
    long clusterCommitIndex,
    Health health,
    List<NodeId> awaitedPeers) {}
