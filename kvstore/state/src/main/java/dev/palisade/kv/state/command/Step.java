package dev.palisade.kv.state.command;

import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A part of a transaction, which is a tree: each {@link Choice} runs one of its two lists. All
 * conditions see the state before the transaction, and each step sees the steps before it. The
 * steps on fences run after all steps on keys.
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

  /** Each change of a fence has a revision of its own, because a token is a revision. */
  sealed interface OfFence extends Step {
    String fence();
  }

  /**
   * Mints a token.
   *
   * @param lease 0 takes the fence from its holder; otherwise it must be free, and the token ends
   *     with this lease
   */
  record TakeFence(String fence, String holder, long lease) implements OfFence {}

  record GetFence(String fence) implements OfFence {}

  /** Ends a token, which must be live before the transaction. */
  record ReleaseFence(Guard token) implements OfFence {
    @Override
    public String fence() {
      return token.fence();
    }
  }

  /** Runs {@code success} if all conditions hold, and {@code failure} otherwise. */
  record Choice(List<Condition> conditions, List<Step> success, List<Step> failure)
      implements Step {

    /** Runs one step, without a condition. */
    public static Choice of(Step step) {
      return new Choice(List.of(), List.of(step), List.of());
    }

    /** Whether one of {@link #allSteps} passes the test. */
    public boolean has(Predicate<Step> test) {
      return test.test(this) || has(success, test) || has(failure, test);
    }

    private static boolean has(List<Step> steps, Predicate<Step> test) {
      for (Step step : steps) {
        if (step instanceof Choice nested ? nested.has(test) : test.test(step)) {
          return true;
        }
      }
      return false;
    }

    public boolean changesKeys() {
      return has(step -> step instanceof Put || step instanceof Delete);
    }

    public boolean changesFences() {
      return has(step -> step instanceof TakeFence || step instanceof ReleaseFence);
    }

    /** Whether a step or a condition names more than a single key. */
    public boolean hasRanges() {
      return has(
          step ->
              switch (step) {
                case Delete delete -> !Keys.isSingleKey(delete.range());
                case Range range -> !Keys.isSingleKey(range.range().keys());
                case Choice choice ->
                    choice.conditions.stream()
                        .anyMatch(
                            each ->
                                each instanceof Condition.OfKeys of
                                    && !Keys.isSingleKey(of.keys()));
                case Put _, Get _, OfFence _ -> false;
              });
    }

    boolean readsThePast() {
      return has(step -> step instanceof Range range && !(range.at instanceof Query.At.Newest));
    }

    /** The fences of all steps, and those that must be free; some may occur twice. */
    public List<String> allFences() {
      List<String> all = new ArrayList<>(0);
      for (Step step : allSteps()) {
        if (step instanceof OfFence named) {
          all.add(named.fence());
        } else if (step instanceof Choice choice) {
          for (Condition condition : choice.conditions) {
            if (condition instanceof Condition.Free(var fence)) {
              all.add(fence);
            }
          }
        }
      }
      return all;
    }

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
