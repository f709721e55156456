package dev.palisade.kv.edge;

import dev.palisade.kv.edge.admission.Connections;
import dev.palisade.kv.edge.audit.AuditTrail;
import dev.palisade.kv.edge.forward.Peers;
import dev.palisade.kv.edge.node.ClientTurns;
import dev.palisade.kv.edge.observe.CallObserver;
import dev.palisade.kv.edge.read.RangeReader;
import dev.palisade.raft.clock.TimeSource;

/**
 * What the edge needs from the rest of the node.
 *
 * @param connections of clients to this node
 * @param turns that serve clients
 * @param reader of ranges
 * @param audit records what clients do
 * @param peers the other nodes, for forwarded calls
 * @param calls gets the calls that observers of the node may want to see
 */
public record Ports(
    TimeSource time,
    Connections connections,
    ClientTurns turns,
    RangeReader reader,
    AuditTrail audit,
    CallObserver calls,
    Peers peers) {}
