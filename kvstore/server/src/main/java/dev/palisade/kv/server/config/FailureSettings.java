package dev.palisade.kv.server.config;

import dev.palisade.raft.detect.DetectorSettings;
import java.util.List;

/**
 * How a node looks for failures, and what it does about them.
 *
 * @param canarySeconds the time between two canaries; 0 for only on request
 * @param evictAfterSeconds after this silence, a spare replaces a voter; 0 for never
 * @param fenceCommand what stops an evicted node; empty for none
 * @param compareEveryNanos the time between two comparisons of the members' states; {@link
 *     Long#MAX_VALUE} for never
 * @param stopWaitSeconds see {@link ConfigKey#STOP_WAIT_SECONDS}
 */
public record FailureSettings(
    DetectorSettings detectors,
    long canarySeconds,
    long evictAfterSeconds,
    List<String> fenceCommand,
    long compareEveryNanos,
    long stopWaitSeconds) {

  static FailureSettings read(GivenSettings given) {
    String command = given.get(ConfigKey.FENCE_COMMAND).value().strip();
    long compareSeconds = given.number(ConfigKey.COMPARE_STATES_SECONDS);
    return new FailureSettings(
        new DetectorSettings(
            given.number(ConfigKey.SUSPICION_PHI),
            given.number(ConfigKey.MAX_CLOCK_OFFSET_MILLIS),
            given.isTrue(ConfigKey.EVACUATE_LEADER)),
        given.number(ConfigKey.CANARY_SECONDS),
        given.number(ConfigKey.EVICT_AFTER_SECONDS),
        command.isEmpty() ? List.of() : List.of(command.split(" +")),
        compareSeconds == 0 ? Long.MAX_VALUE : compareSeconds * 1_000_000_000,
        given.number(ConfigKey.STOP_WAIT_SECONDS));
  }
}
