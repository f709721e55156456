package dev.palisade.harness.run;

import dev.palisade.harness.json.JsonFields;
import dev.palisade.harness.verdict.CheckResult;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How far a run came, as stored in its results.
 *
 * @param interrupted whether the run was cut short
 * @param readAgain whether all final reads after healing were completed; also true if the run was
 *     interrupted before them
 * @param notes anything else worth reporting
 */
record RunOutcome(boolean interrupted, boolean readAgain, List<String> notes) {
  /** Begins the note about a node that exited although the run had no faults. */
  static final String ENDED = "ended without a fault: ";

  /** Begins the note about a case for which the clients have worked in vain. */
  static final String UNTESTED = "not tested: ";

  RunOutcome {
    notes = List.copyOf(notes);
  }

  /** Read from existing results; without any, the run counts as interrupted. */
  static RunOutcome of(JsonFields results) {
    boolean isCut = results.fields().isEmpty() || Boolean.TRUE.equals(results.get("interrupted"));
    List<String> notes = results.list("endingNotes").stream().map(String::valueOf).toList();
    return new RunOutcome(isCut, !Boolean.FALSE.equals(results.get("readAgain")), notes);
  }

  void putInto(Map<String, @Nullable Object> results) {
    results.put("interrupted", interrupted);
    results.put("readAgain", readAgain);
    results.put("endingNotes", notes);
  }

  /** A violation if nodes exited although the run had no faults. */
  Optional<CheckResult> endedWithoutFaults() {
    List<String> ended = notes.stream().filter(note -> note.startsWith(ENDED)).toList();
    return ended.isEmpty()
        ? Optional.empty()
        : Optional.of(
            CheckResult.of(
                "no node ends without a fault",
                CheckResult.Outcome.VIOLATION,
                String.join("; ", ended),
                Map.of("ended", (long) ended.size())));
  }
}
