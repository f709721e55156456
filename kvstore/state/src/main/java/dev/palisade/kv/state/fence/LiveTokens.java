package dev.palisade.kv.state.fence;

import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.command.Step;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a transaction can ask about fences. Their rows do not say who shares a lock, so only the
 * applying thread can answer.
 *
 * @param ofFence the newest live token of a fence, with its holder; null if it is free
 */
public record LiveTokens(Predicate<Guard> isLive, Function<String, @Nullable FenceState> ofFence) {
  public static final LiveTokens NONE = new LiveTokens(_ -> false, _ -> null);

  /** The answers to this transaction as of now, for another thread. */
  public LiveTokens copyFor(Step.Choice root) {
    List<Guard> live = root.allTokens().stream().filter(isLive).toList();
    Map<String, FenceState> held = new TreeMap<>();
    root.allFences().forEach(fence -> held.computeIfAbsent(fence, ofFence));
    return new LiveTokens(live::contains, held::get);
  }
}
