package dev.palisade.recipes.shards;

import dev.palisade.client.KeyRange;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.Txn;
import dev.palisade.recipes.internal.Loop;
import dev.palisade.recipes.internal.StoredForm;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the group's plan up to date, and times the grace periods. Every member does this, so a dead
 * one delays no plan. They take turns in the order of their names, and each compares the plan that
 * it replaces. Only the member's thread calls it.
 */
final class Planning {
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private record Inputs(long planRevision, SortedSet<String> present, SortedSet<String> away) {}

  private final PalisadeClient client;
  private final GroupKeys keys;
  private final ShardOptions options;
  private final String self;
  private final Loop loop;
  private final Map<String, Long> absentSinceNanos = new HashMap<>();
  private @Nullable Inputs inputs;
  private Plan next = Plan.EMPTY;
  private long dueNanos;
  private CompletableFuture<?> write = CompletableFuture.completedFuture(null);

  Planning(PalisadeClient client, GroupKeys keys, ShardOptions options, String self, Loop loop) {
    this.client = client;
    this.keys = keys;
    this.options = options;
    this.self = self;
    this.loop = loop;
  }

  /** While this member cannot reach the store, the others may be unable to come back too. */
  void restartGracePeriods() {
    absentSinceNanos.clear();
  }

  /**
   * Writes the next plan if it differs.
   *
   * @param isLeaving the plan then lacks this member, and its key goes with that change
   */
  void step(GroupState state, boolean isLeaving, long now) {
    Inputs current = inputsOf(state, isLeaving, now);
    if (!current.equals(inputs)) {
      inputs = current;
      next = Planner.next(state.plan(), options.shards, current.present(), current.away());
      dueNanos = isLeaving ? now : now + current.present().headSet(self).size() * TURN_NANOS;
    }
    boolean deletesKey = isLeaving && state.members().containsKey(self);
    if (!write.isDone() || now - dueNanos < 0 || (!deletesKey && next.equals(state.plan()))) {
      return;
    }
    dueNanos = now + TimeUnit.SECONDS.toNanos(1);
    Txn txn =
        client
            .txn()
            .ifModRevisionEquals(keys.plan(), state.planRevision())
            // No member has come back since.
            .ifNumbers(
                KeyRange.prefix(keys.members()),
                Txn.Field.MOD_REVISION,
                Txn.Operator.LESS,
                state.revision() + 1)
            .ifPresent(keys.definition())
            .thenPut(keys.plan(), StoredForm.write(next));
    if (deletesKey) {
      txn.thenDelete(keys.member(self));
    }
    write =
        txn.commitAsync()
            .whenComplete(
                (result, failure) -> {
                  if (failure != null) {
                    loop.report(failure);
                  }
                  loop.wake();
                });
  }

  private Inputs inputsOf(GroupState state, boolean isLeaving, long now) {
    SortedSet<String> present = new TreeSet<>(state.members().keySet());
    SortedSet<String> away = new TreeSet<>(state.plan().members().keySet());
    away.removeAll(present);
    absentSinceNanos.keySet().retainAll(away);
    away.removeIf(
        member ->
            now - absentSinceNanos.computeIfAbsent(member, name -> now) >= options.grace.toNanos());
    if (isLeaving) {
      present.remove(self);
      away.remove(self);
    }
    return new Inputs(state.planRevision(), present, away);
  }
}
