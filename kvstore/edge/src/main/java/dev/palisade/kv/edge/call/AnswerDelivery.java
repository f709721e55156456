package dev.palisade.kv.edge.call;

import dev.palisade.kv.edge.admission.AnswerMemory;
import dev.palisade.kv.edge.load.LoadRecorder;
import dev.palisade.kv.edge.node.ClientTurns;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.state.store.Lineage;
import java.util.function.Supplier;

/**
 * What it takes to send an answer: the turns in which it is sent, the memory that holds it, what
 * this node tells clients about itself, and where it counts as load.
 */
public record AnswerDelivery(
    ClientTurns turns,
    AnswerMemory memory,
    Leadership leadership,
    Supplier<Lineage> lineage,
    LoadRecorder load) {}
