package dev.palisade.cli.kv;

import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.output.BytesText;
import dev.palisade.cli.output.HlcText;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import dev.palisade.client.FenceHistory;
import dev.palisade.client.FenceHistory.Refusal;
import dev.palisade.client.FenceHistory.Tenure;
import dev.palisade.client.Hlc;
import java.util.Locale;

/** The past of a fence as tables and as JSON. */
final class HistoryPrinter {
  private HistoryPrinter() {}

  static String text(FenceHistory history, GlobalOptions options) {
    Table tokens = new Table("TOKEN", "HOLDER", "SINCE", "UNTIL");
    for (Tenure each : history.tokens()) {
      tokens.row(each.token().token(), name(each.holder()), time(each.since()), end(each));
    }
    Table refusals = new Table("REFUSED", "HOLDER", "WHY", "TIMES", "LAST", "HELD BY THEN");
    for (Refusal each : history.refusals()) {
      refusals.row(
          each.token().token(),
          name(each.holder()),
          reason(each),
          each.times(),
          time(each.last()),
          name(each.currentHolder()) + " (" + each.currentToken() + ")");
    }
    return (history.tokens().isEmpty() ? "no tokens\n" : options.fit(tokens).toString())
        + (history.refusals().isEmpty()
            ? "nothing was refused\n"
            : "\n" + options.fit(refusals).toString());
  }

  private static String end(Tenure tenure) {
    if (tenure.live()) {
      return "live";
    }
    return tenure
        .until()
        .map(HistoryPrinter::time)
        .orElseGet(
            () ->
                tenure
                    .parent()
                    .map(parent -> "ended with " + parent.fence() + ":" + parent.token())
                    .orElse("ended by a restore"));
  }

  private static String name(String holder) {
    return holder.isEmpty() ? "-" : BytesText.showName(holder);
  }

  private static String reason(Refusal refusal) {
    return refusal.reason().name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  private static String time(Hlc hlc) {
    return HlcText.show(hlc.bits());
  }

  static Json json(FenceHistory history) {
    return Json.object()
        .put("tokens", history.tokens().stream().map(HistoryPrinter::json).toList())
        .put("refusals", history.refusals().stream().map(HistoryPrinter::json).toList())
        .put("revision", history.revision())
        .put("stale", history.stale());
  }

  private static Json json(Tenure each) {
    return Json.object()
        .put("token", each.token().token())
        .put("holder", each.holder())
        .put("since", time(each.since()))
        .put("until", each.until().map(HistoryPrinter::time).orElse(null))
        .put("live", each.live())
        .put(
            "parent",
            each.parent().map(parent -> parent.fence() + ":" + parent.token()).orElse(null));
  }

  private static Json json(Refusal each) {
    return Json.object()
        .put("token", each.token().token())
        .put("holder", each.holder())
        .put("reason", reason(each))
        .put("times", each.times())
        .put("first", time(each.first()))
        .put("last", time(each.last()))
        .put("current_token", each.currentToken())
        .put("current_holder", each.currentHolder());
  }
}
