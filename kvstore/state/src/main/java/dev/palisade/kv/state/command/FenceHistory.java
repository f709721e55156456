package dev.palisade.kv.state.command;

import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Outcome.Fenced;
import dev.palisade.kv.state.command.Outcome.Fenced.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The past of a fence: its newest tokens, and the newest tokens that it refused. It is evidence for
 * people, and shows up to which revision a token was live. No write depends on it. Immutable.
 *
 * @param tokens that the store minted, ascending
 * @param refusals by the time of the last one
 */
public record FenceHistory(List<Tenure> tokens, List<Refusal> refusals) {
  /** The history keeps this many tokens, and this many refusals. */
  public static final int KEPT = 16;

  public static final FenceHistory EMPTY = new FenceHistory(List.of(), List.of());

  /**
   * The time of one token.
   *
   * @param parent the token whose end also ends this one; null for none
   * @param lastRevision the newest revision when the token was replaced or released; 0 if it was
   *     neither, even if its parent has ended
   * @param untilHlc the time of that; 0 if there was none
   */
  public record Tenure(
      long token,
      String holder,
      @Nullable Guard parent,
      long sinceHlc,
      long lastRevision,
      long untilHlc) {
    public boolean hasEnded() {
      return lastRevision > 0;
    }
  }

  /**
   * Refusals of one token for one reason.
   *
   * @param holder who got the token; empty if the store no longer knows
   * @param currentToken the newest token at the last refusal
   * @param currentHolder to whom that was granted
   * @param times how many there were
   */
  public record Refusal(
      long token,
      Reason reason,
      String holder,
      long currentToken,
      String currentHolder,
      long firstHlc,
      long lastHlc,
      long times) {}

  /** The time of a token; null if it was never minted, or too many were minted since. */
  public @Nullable Tenure find(long token) {
    return tokens.stream().filter(each -> each.token() == token).findFirst().orElse(null);
  }

  public FenceHistory minted(Tenure tenure) {
    return new FenceHistory(newest(tokens, tenure), refusals);
  }

  /** Tokens have ended; this was the newest revision before. */
  public FenceHistory ended(LongPredicate which, long lastRevision, long hlc) {
    if (tokens.stream().noneMatch(each -> !each.hasEnded() && which.test(each.token()))) {
      return this;
    }
    List<Tenure> now = new ArrayList<>(tokens.size());
    for (Tenure each : tokens) {
      boolean ends = !each.hasEnded() && which.test(each.token());
      now.add(
          ends
              ? new Tenure(
                  each.token(), each.holder(), each.parent(), each.sinceHlc(), lastRevision, hlc)
              : each);
    }
    return new FenceHistory(now, refusals);
  }

  /**
   * Repeated refusals are one entry, so that a client that keeps trying does not push out the
   * others.
   */
  public FenceHistory refused(Fenced refusal, long hlc) {
    long token = refusal.presentedToken();
    List<Refusal> others = new ArrayList<>(refusals.size());
    long firstHlc = hlc;
    long times = 1;
    for (Refusal each : refusals) {
      if (each.token() == token && each.reason() == refusal.reason()) {
        firstHlc = each.firstHlc();
        times += each.times();
      } else {
        others.add(each);
      }
    }
    Tenure tenure = find(token);
    Refusal now =
        new Refusal(
            token,
            refusal.reason(),
            tenure == null ? "" : tenure.holder(),
            refusal.state().currentToken(),
            refusal.state().holder(),
            firstHlc,
            hlc,
            times);
    return new FenceHistory(tokens, newest(others, now));
  }

  private static <T> List<T> newest(List<T> before, T added) {
    List<T> all =
        new ArrayList<>(before.subList(Math.max(0, before.size() - KEPT + 1), before.size()));
    all.add(added);
    return all;
  }
}
