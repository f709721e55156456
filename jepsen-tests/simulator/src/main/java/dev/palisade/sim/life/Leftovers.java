package dev.palisade.sim.life;

import dev.palisade.kv.edge.observe.EdgeFigures;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Usage;
import dev.palisade.kv.state.store.TermStarts;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.world.ProcessEdge;
import dev.palisade.sim.world.SimNode;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;

/**
 * Keeps {@link Oracle#DRAINING}: compares the rows of the state, and what each node counts in its
 * memory, with the time before the first user came. Not thread-safe.
 */
public final class Leftovers {
  private final Life life;
  private final Usage usedBefore;
  private final EnumMap<Table, Long> before = new EnumMap<>(Table.class);

  /** Notes the counts of a cluster that is set up, and that nobody has used yet. */
  public Leftovers(Life life) {
    this.life = life;
    usedBefore = life.reference().machine().usage();
    for (Table table : Table.values()) {
      before.put(table, life.reference().rows(table));
    }
  }

  /** What is left; empty if nothing is. */
  public String describe() {
    List<String> left = new ArrayList<>();
    for (Table table : Table.values()) {
      note(left, "rows of " + Tally.words(table), life.reference().rows(table), allowed(table));
    }
    note(left, "fences with a live token", heldFences(), 0);
    for (SimNode node : life.world().nodes()) {
      KvStateMachine machine = node.machine();
      ProcessEdge edge = node.edge();
      if (machine != null && edge != null) {
        noteMemory(left, " on " + node.id(), machine, edge.figures());
      }
    }
    return left.isEmpty() ? "" : "there are still " + String.join(", ", left);
  }

  private long allowed(Table table) {
    return switch (table) {
      // Free fences stay until their room is needed.
      case FENCES -> life.world().bounds().fences();
      case HISTORIES_OF_FENCES -> life.reference().rows(Table.FENCES);
      // Each restore stays, and so does one joined gap before and after it.
      case EPOCHS ->
          1 + 2 * life.tally().reached().getOrDefault(Tally.Limit.END_OF_CLUSTER.toString(), 0L);
      case TERMS -> TermStarts.KEPT;
      // The operator's session may not have ended when the rows were counted.
      case SESSIONS -> 0;
      // The first lease adds the row of the last id, and the first pause that of the clocks.
      case META -> before.getOrDefault(table, 0L) + 2;
      // A compaction keeps its own revision, in which the operator deleted one key.
      case CHANGES, VERSIONS_OF_KEYS -> 1;
      default -> before.getOrDefault(table, 0L);
    };
  }

  private long allowed(Usage.Used now) {
    return switch (now.limit()) {
      // An estimate, which may include fences whose parent has ended; see heldFences.
      case FENCES -> now.most();
      case SESSIONS, ANSWERS, ANSWER_BYTES -> 0;
      default -> usedBefore.of(now.limit()).used();
    };
  }

  private long heldFences() {
    KvStateMachine machine = life.reference().machine();
    Query all = new Query.ListFences("", new byte[0], Limits.FENCES_LISTED);
    return ((Query.Answer.FencesListed) machine.read(all))
        .fences().stream()
            .map(fence -> new Command.Guard(fence.fence(), fence.currentToken()))
            .filter(token -> machine.refusalOf(List.of(token)) == null)
            .count();
  }

  private void noteMemory(
      List<String> left, String where, KvStateMachine machine, EdgeFigures edge) {
    for (Usage.Used now : machine.usage().limits()) {
      note(left, Tally.words(now.limit()) + " in use" + where, now.used(), allowed(now));
    }
    note(left, "operations in flight" + where, edge.operations().used(), 0);
    note(left, "bytes of operations" + where, edge.operationBytes().used(), 0);
    note(left, "waiting calls" + where, edge.waitingCalls().used(), 0);
    note(left, "bytes of unread answers" + where, edge.answerBytes().used(), 0);
    note(left, "operations that wait to begin" + where, edge.waiting(), 0);
  }

  private static void note(List<String> left, String what, long count, long allowed) {
    if (count > allowed) {
      left.add("%d %s instead of %d".formatted(count, what, allowed));
    }
  }
}
