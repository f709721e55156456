package dev.palisade.kv.edge;

/**
 * What it takes to send an answer: the turns in which it is sent, the memory that holds it, and
 * what this node tells clients about itself.
 */
record AnswerDelivery(ClientTurns turns, AnswerMemory memory, Leadership leadership) {}
