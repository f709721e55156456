package dev.palisade.kv.state;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.LockShare;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Outcome.Refused;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.command.StepResult;
import dev.palisade.kv.state.keys.Revisions;
import dev.palisade.kv.state.lock.LockCommands;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of a transaction on fences. A change of a fence cannot be undone, so {@link
 * #admit} is the last check of the transaction, and no step fails after it.
 */
record FenceSteps(FenceCommands fences, LockCommands locks, Revisions revisions) {
  /** Why one of the steps cannot run, or null. A place in a lock would get this ticket. */
  @Nullable Refused admit(List<Step.OfFence> steps, long ticket) {
    Step.TakeFence take = null;
    for (Step.OfFence step : steps) {
      Refused refusal =
          switch (step) {
            case Step.GetFence _ -> null;
            case Step.ReleaseFence(var token) -> fences.refusalOfRelease(token);
            case Step.TakeFence each -> {
              take = each;
              yield conflictOf(each, steps);
            }
          };
      if (refusal != null) {
        return refusal;
      }
    }
    if (take == null) {
      return null;
    }
    return take.lease() == 0 ? fences.admit(grantOf(take)) : locks.admit(acquireOf(take), ticket);
  }

  StepResult run(Step.OfFence step, long ticket) {
    return switch (step) {
      case Step.GetFence(var fence) ->
          StepResult.Fence.of(locks.liveToken(fence), revisions.newest());
      case Step.TakeFence take -> {
        long token =
            take.lease() == 0
                ? fences.mint(grantOf(take)).token()
                : locks.enter(acquireOf(take), ticket).token();
        yield new StepResult.Fence(token, take.holder(), token);
      }
      case Step.ReleaseFence(var token) ->
          fences.release(token) instanceof Outcome.Released(var revision, _)
              ? new StepResult.Fence(token.token(), "", revision)
              : StepResult.Fence.of(null, revisions.newest());
    };
  }

  /** The state before the transaction must show whether a fence can be taken. */
  private static @Nullable Refused conflictOf(Step.TakeFence take, List<Step.OfFence> steps) {
    Predicate<Step.OfFence> competes =
        step ->
            step instanceof Step.TakeFence
                || (step instanceof Step.ReleaseFence && step.fence().equals(take.fence()));
    return steps.stream().filter(competes).count() == 1
        ? null
        : new Outcome.Invalid(
            "a transaction that takes fence '"
                + take.fence()
                + "' can neither release it nor take another; split the transaction");
  }

  private static Command.Grant grantOf(Step.TakeFence take) {
    return new Command.Grant(take.fence(), take.holder(), false);
  }

  private static Command.Acquire acquireOf(Step.TakeFence take) {
    return new Command.Acquire(
        take.fence(),
        take.lease(),
        take.holder(),
        new LockShare(LockShare.Mode.EXCLUSIVE, 0, 0),
        true);
  }
}
