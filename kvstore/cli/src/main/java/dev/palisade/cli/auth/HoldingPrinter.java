package dev.palisade.cli.auth;

import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.Table;
import dev.palisade.client.Holding;
import java.util.List;

/** Shows what principals hold. */
final class HoldingPrinter {
  private HoldingPrinter() {}

  static Table table(List<Holding> holdings) {
    Table table =
        new Table("PRINCIPAL", "SESSIONS", "ANSWERS", "ANSWER BYTES", "LEASES", "PLACE BYTES");
    for (Holding each : holdings) {
      table.row(
          each.principal().isEmpty() ? "(none)" : each.principal(),
          each.sessions(),
          each.answers(),
          each.answerBytes(),
          each.leases(),
          each.placeBytes());
    }
    return table;
  }

  static Json json(List<Holding> holdings) {
    return Json.object().put("holdings", holdings.stream().map(HoldingPrinter::json).toList());
  }

  private static Json json(Holding each) {
    return Json.object()
        .put("principal", each.principal())
        .put("sessions", each.sessions())
        .put("answers", each.answers())
        .put("answer_bytes", each.answerBytes())
        .put("leases", each.leases())
        .put("place_bytes", each.placeBytes());
  }
}
