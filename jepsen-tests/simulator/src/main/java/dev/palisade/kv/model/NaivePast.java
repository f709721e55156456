package dev.palisade.kv.model;

import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.FenceHistory;
import dev.palisade.kv.state.command.FenceHistory.Refusal;
import dev.palisade.kv.state.command.FenceHistory.Tenure;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.command.Outcome.Fenced;
import dev.palisade.kv.state.command.Outcome.Fenced.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The past of all fences of {@link NaiveModel}: every token, and the newest refusals. */
final class NaivePast {
  private final TreeMap<String, List<Tenure>> tokens = new TreeMap<>();
  private final TreeMap<String, List<Refusal>> refusals = new TreeMap<>();

  void minted(FenceState state) {
    tokens
        .computeIfAbsent(state.fence(), _ -> new ArrayList<>())
        .add(
            new Tenure(
                state.currentToken(), state.holder(), state.parent(), state.sinceHlc(), 0, 0));
  }

  /**
   * After each command, ends the tokens that are no longer live; {@code revisionBefore} is the
   * revision before the command.
   */
  void endAllBut(Predicate<Guard> live, long revisionBefore, long hlc) {
    tokens.forEach(
        (fence, all) ->
            all.replaceAll(
                each ->
                    each.lastRevision() > 0 || live.test(new Guard(fence, each.token()))
                        ? each
                        : new Tenure(
                            each.token(),
                            each.holder(),
                            each.parent(),
                            each.sinceHlc(),
                            revisionBefore,
                            hlc)));
  }

  void refused(Fenced refusal, long hlc) {
    if (refusal.reason() == Reason.HELD || refusal.reason() == Reason.NO_SUCH_FENCE) {
      return;
    }
    FenceState state = refusal.state();
    List<Refusal> all = refusals.computeIfAbsent(state.fence(), _ -> new ArrayList<>());
    Refusal same = null;
    for (Refusal each : List.copyOf(all)) {
      if (each.token() == refusal.presentedToken() && each.reason() == refusal.reason()) {
        same = each;
        all.remove(each);
      }
    }
    Tenure tenure = find(new Guard(state.fence(), refusal.presentedToken()));
    all.add(
        new Refusal(
            refusal.presentedToken(),
            refusal.reason(),
            tenure == null ? "" : tenure.holder(),
            state.currentToken(),
            state.holder(),
            same == null ? hlc : same.firstHlc(),
            hlc,
            same == null ? 1 : same.times() + 1));
    if (all.size() > FenceHistory.KEPT) {
      all.removeFirst();
    }
  }

  void forget(String fence) {
    tokens.remove(fence);
    refusals.remove(fence);
  }

  FenceHistory of(String fence) {
    return new FenceHistory(newestTokens(fence), refusals.getOrDefault(fence, List.of()));
  }

  private List<Tenure> newestTokens(String fence) {
    List<Tenure> all = tokens.getOrDefault(fence, List.of());
    return all.subList(Math.max(0, all.size() - FenceHistory.KEPT), all.size());
  }

  private @Nullable Tenure find(Guard token) {
    return newestTokens(token.fence()).stream()
        .filter(each -> each.token() == token.token())
        .findFirst()
        .orElse(null);
  }

  /** The last revision at which a token was live; 0 if that is not remembered. */
  long lastRevisionOf(Guard token, long newest) {
    Tenure tenure = find(token);
    if (tenure == null) {
      return 0;
    }
    long own = tenure.lastRevision() > 0 ? tenure.lastRevision() : newest;
    Guard parent = tenure.parent();
    return parent == null ? own : Math.min(own, lastRevisionOf(parent, newest));
  }
}
