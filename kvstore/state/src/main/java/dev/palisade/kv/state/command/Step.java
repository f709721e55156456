package dev.palisade.kv.state.command;

import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A part of a whole transaction, which is a tree: each {@link Choice} runs one of its two lists.
 * All conditions see the state before the transaction, and each step sees the steps before it.
 */
public sealed interface Step {

  /**
   * Sets one key.
   *
   * @param value null keeps the value that the key has
   * @param lease 0 for none; null keeps the lease that the key has
   */
  record Put(byte[] key, byte @Nullable [] value, @Nullable Long lease, boolean returnPrevious)
      implements Step {
    /** Whether the key must exist. */
    public boolean keepsSomething() {
      return value == null || lease == null;
    }
  }

  record Delete(KeyRange range, boolean returnPrevious) implements Step {}

  record Get(byte[] key) implements Step {}

  /** Reads the newest state, or a revision from before the transaction. */
  record Range(RangeQuery range, Query.At at) implements Step {}

  /** Runs {@code success} if all conditions hold, and {@code failure} otherwise. */
  record Choice(List<Condition> conditions, List<Step> success, List<Step> failure)
      implements Step {

    /** This choice and all steps below it, of both lists; each choice precedes its steps. */
    public List<Step> allSteps() {
      List<Step> all = new ArrayList<>();
      all.add(this);
      for (int i = 0; i < all.size(); i++) {
        if (all.get(i) instanceof Choice choice) {
          all.addAll(choice.success);
          all.addAll(choice.failure);
        }
      }
      return all;
    }

    /** The conditions of this choice and of all below it. */
    public List<Condition> allConditions() {
      List<Condition> all = new ArrayList<>();
      for (Step step : allSteps()) {
        if (step instanceof Choice choice) {
          all.addAll(choice.conditions);
        }
      }
      return all;
    }

    /** The tokens among {@link #allConditions}. */
    public List<Guard> allTokens() {
      List<Guard> all = new ArrayList<>(0);
      for (Condition condition : allConditions()) {
        if (condition instanceof Condition.Token(var token)) {
          all.add(token);
        }
      }
      return all;
    }
  }
}
