package dev.palisade.kv.admin;

import dev.palisade.kv.edge.observe.EdgeFigures;
import dev.palisade.kv.edge.observe.OperationCounts;
import dev.palisade.raft.core.Status;
import dev.palisade.raft.jobs.JobFigures;
import dev.palisade.raft.jobs.LoopFigures;
import dev.palisade.raft.replica.ReplicaFigures;
import dev.palisade.raft.runtime.NodeFigures;
import java.util.List;
import java.util.Optional;

/**
 * The figures of a running node at one moment. Reading them waits for nothing.
 *
 * @param appliedIndex the last entry that the state contains
 * @param isRepairing whether the node lacks data that its disk lost
 * @param clientLoops the threads that serve clients
 * @param traffic of clients
 * @param certificate whether others accept the node's certificate; empty without TLS
 * @param members what is unusual about the members
 */
public record NodeReadings(
    Status status,
    long appliedIndex,
    boolean isRepairing,
    NodeFigures node,
    ReplicaFigures replica,
    EdgeFigures edge,
    OperationCounts operations,
    EventCounts events,
    List<LoopFigures> clientLoops,
    List<JobFigures> jobs,
    ClientTraffic traffic,
    Optional<HealthCheck> certificate,
    List<HealthCheck> members) {}
