package dev.palisade.kv.state.command;

import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.command.Outcome.RangeResult;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a {@link Step}. */
public sealed interface StepResult {

  /** The revision of the store after the step: it rises with the first change. */
  long revision();

  record Put(@Nullable KeyValue previous, long revision) implements StepResult {}

  record Delete(long deleted, List<KeyValue> previous, long revision) implements StepResult {}

  record Get(@Nullable KeyValue found, long revision) implements StepResult {}

  record Range(RangeResult result, long readRevision, long revision) implements StepResult {}

  /** With one result for each step of the list that ran. */
  record Chosen(boolean succeeded, List<StepResult> results, long revision) implements StepResult {}
}
