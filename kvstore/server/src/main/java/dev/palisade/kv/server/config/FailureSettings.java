package dev.palisade.kv.server.config;

import dev.palisade.raft.detect.DetectorSettings;
import java.util.List;

/**
 * How a node looks for failures, and what it does about them.
 *
 * @param canarySeconds the time between two canaries; 0 for only on request
 * @param evictAfterSeconds after this silence, a spare replaces a voter; 0 for never
 * @param fenceCommand what stops an evicted node; empty for none
 */
public record FailureSettings(
    DetectorSettings detectors,
    long canarySeconds,
    long evictAfterSeconds,
    List<String> fenceCommand) {}
