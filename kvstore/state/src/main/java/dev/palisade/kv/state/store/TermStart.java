package dev.palisade.kv.state.store;

/**
 * The first entry of a term, or the entry that raised the feature level to 6. Two copies of a
 * cluster may use the same term at the same index, but their timestamps differ.
 *
 * @param hlc the timestamp in the entry
 */
public record TermStart(long term, long index, long hlc) {}
