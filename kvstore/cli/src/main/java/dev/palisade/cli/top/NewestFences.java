package dev.palisade.cli.top;

import dev.palisade.cli.output.BytesText;
import dev.palisade.cli.output.HlcText;
import dev.palisade.cli.output.Table;
import dev.palisade.client.FenceHistory.Refusal;
import dev.palisade.client.FenceList;
import dev.palisade.client.FenceState;
import dev.palisade.client.Fences;
import dev.palisade.client.ReadOptions;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The fences with the newest tokens, and whom each of them refused last. */
final class NewestFences {
  private static final int MOST_READ = 200;
  private static final int MOST_SHOWN = 8;

  private NewestFences() {}

  /** Empty if there are no fences. Reads from any node, so it also works without a leader. */
  static Optional<Table> of(Fences fences) {
    List<FenceState> newest =
        fences.page(FenceList.START, MOST_READ, ReadOptions.stale()).fences().stream()
            .sorted(Comparator.comparingLong(FenceState::currentToken).reversed())
            .limit(MOST_SHOWN)
            .toList();
    Table table = new Table("FENCE", "HOLDER", "TOKEN", "LAST REFUSED");
    for (FenceState fence : newest) {
      List<Refusal> refusals = fences.history(fence.fence(), ReadOptions.stale()).refusals();
      table.row(
          shown(fence.fence()),
          fence.released() ? "(free)" : shown(fence.holder()),
          fence.currentToken(),
          refusals.isEmpty() ? "-" : describe(refusals.getLast()));
    }
    return newest.isEmpty() ? Optional.empty() : Optional.of(table);
  }

  private static String describe(Refusal refusal) {
    return "token %d of %s at %s (%dx)"
        .formatted(
            refusal.token().token(),
            shown(refusal.holder()),
            HlcText.show(refusal.last().bits()),
            refusal.times());
  }

  private static String shown(String name) {
    return name.isEmpty() ? "(unnamed)" : BytesText.showName(name);
  }
}
