package dev.palisade.kv.state.command;

import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.command.Outcome.RangeResult;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a {@link Step}. */
public sealed interface StepResult {

  /** The revision of the store after the step: it rises with the first change. */
  long revision();

  /** What remains of it in an answer whose pairs are read later. */
  default StepResult outline() {
    return switch (this) {
      case Put _ -> new Put(null, revision());
      case Delete delete -> new Delete(delete.deleted, List.of(), revision());
      case Get _ -> new Get(null, revision());
      case Range range -> new Range(RangeResult.LEFT_OUT, range.readRevision, revision());
      case Fence _ -> this;
      case Chosen(var succeeded, var results, var revision) ->
          new Chosen(succeeded, results.stream().map(StepResult::outline).toList(), revision);
    };
  }

  record Put(@Nullable KeyValue previous, long revision) implements StepResult {}

  record Delete(long deleted, List<KeyValue> previous, long revision) implements StepResult {}

  record Get(@Nullable KeyValue found, long revision) implements StepResult {}

  record Range(RangeResult result, long readRevision, long revision) implements StepResult {}

  /**
   * The token that the step minted, found live or released.
   *
   * @param token 0 if none is live, or if an earlier step has ended the one to release
   * @param holder empty for a release
   */
  record Fence(long token, String holder, long revision) implements StepResult {
    /** The result of reading a fence that has this live token, or none. */
    public static Fence of(Outcome.@Nullable FenceState live, long revision) {
      return live == null
          ? new Fence(0, "", revision)
          : new Fence(live.currentToken(), live.holder(), revision);
    }
  }

  /** With one result for each step of the list that ran. */
  record Chosen(boolean succeeded, List<StepResult> results, long revision) implements StepResult {}
}
