package dev.palisade.kv.state;

/** How far a state is, between two batches. */
public record Progress(
    long appliedIndex, long revision, long compactedRevision, long lastHlc, byte[] stateHash) {}
