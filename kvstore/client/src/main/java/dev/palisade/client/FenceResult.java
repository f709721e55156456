package dev.palisade.client;

import java.util.Optional;

/**
 * The result of a step on a fence.
 *
 * @param token the one that was granted, found live, or released; empty if none was live
 * @param holder as named in the grant; empty for a release
 * @param revision the store's revision after the step
 */
public record FenceResult(Optional<FenceToken> token, String holder, long revision)
    implements StepResult {}
