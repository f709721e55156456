package dev.palisade.sim.oracle;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one entry did.
 *
 * @param command null if the entry has none
 * @param featureLevel whose rules applied to it
 * @param beginsEpoch whether it is the first entry after a restore
 */
record Transition(
    long index,
    @Nullable Command command,
    Outcome outcome,
    KeyState before,
    KeyState after,
    List<Long> endedLeases,
    int featureLevel,
    boolean beginsEpoch) {
  List<String> changedKeys() {
    return after.changedSince(before);
  }
}
