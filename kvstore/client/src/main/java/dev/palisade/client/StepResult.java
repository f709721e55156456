package dev.palisade.client;

/**
 * The result of a {@link TxnStep}; each of its factories names the type. Later versions may add
 * types, so this interface is not sealed.
 */
public interface StepResult {}
