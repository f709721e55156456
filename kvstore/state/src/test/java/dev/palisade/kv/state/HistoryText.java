package dev.palisade.kv.state;

import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.FenceHistory;
import dev.palisade.kv.state.command.FenceHistory.Refusal;
import dev.palisade.kv.state.command.FenceHistory.Tenure;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The past of a fence as golden scripts show it, in one line. */
final class HistoryText {
  private HistoryText() {}

  /** {@code token 2 of A 12:00:01-12:00:03, token 4 of B since 12:00:03; refused …}. */
  static String of(FenceHistory history, List<Long> live) {
    return history.tokens().isEmpty() && history.refusals().isEmpty()
        ? "nothing is known"
        : Stream.concat(
                history.tokens().stream().map(each -> of(each, live.contains(each.token()))),
                history.refusals().stream().map(HistoryText::of))
            .collect(Collectors.joining("; "));
  }

  private static String of(Tenure each, boolean isLive) {
    String since = ScriptTime.show(each.sinceHlc());
    String time = each.untilHlc() == 0 ? " since " + since : " from " + since;
    String end = each.untilHlc() == 0 ? "" : " to " + ScriptTime.show(each.untilHlc());
    Guard parent = each.parent();
    return "token "
        + each.token()
        + " of "
        + each.holder()
        + time
        + end
        + (parent == null ? "" : " under token " + parent.token() + " of " + parent.fence())
        + (isLive || each.untilHlc() != 0 ? "" : ", but no longer live");
  }

  private static String of(Refusal each) {
    return "refused "
        + each.token()
        + (each.holder().isEmpty() ? "" : " of " + each.holder())
        + " as "
        + each.reason().name().toLowerCase(Locale.ROOT).replace('_', ' ')
        + (each.times() == 1 ? "" : " " + each.times() + " times until")
        + (each.times() == 1 ? " at " : " ")
        + ScriptTime.show(each.lastHlc())
        + ", held by "
        + each.currentHolder();
  }
}
