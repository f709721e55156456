package dev.palisade.kv.state.keys;

import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Condition.Operator;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.fence.LiveTokens;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The way that a transaction takes through its choices. All conditions on it are judged before the
 * first step runs, so nested ones too see the state before the transaction. Not thread-safe.
 */
public final class TxnPath {
  private final KeyReader reader;
  private final LiveTokens fences;
  private final Dialect dialect;

  /** Whether each choice on the path succeeded, in the order in which they are reached. */
  private final List<Boolean> decisions = new ArrayList<>(1);

  private final List<Taken> taken = new ArrayList<>(1);
  private final List<Step.OfFence> fenceSteps = new ArrayList<>(0);
  private final List<Guard> tokens = new ArrayList<>(0);
  private final List<Guard> endedTokens = new ArrayList<>(0);

  /** A step on keys, and what its client has shown for it. */
  record Taken(Step step, Shown shown) {}

  /**
   * The evidence for a step: the guards, and the conditions of all choices above it that succeeded.
   *
   * @param equalities the conditions that a single key equals something, of the innermost choice
   * @param above has those of the others; a copy for each nested choice could fill the heap
   */
  record Shown(List<Guard> tokens, List<Condition.OfKeys> equalities, @Nullable Shown above) {
    Shown and(List<Condition> held) {
      List<Guard> moreTokens = new ArrayList<>(tokens);
      List<Condition.OfKeys> moreEqualities = new ArrayList<>();
      for (Condition condition : held) {
        switch (condition) {
          case Condition.Token(var token) -> moreTokens.add(token);
          case Condition.Free _ -> {}
          case Condition.OfKeys compare -> {
            if (compare.operator() == Operator.EQUAL && Keys.isSingleKey(compare.keys())) {
              moreEqualities.add(compare);
            }
          }
        }
      }
      return new Shown(moreTokens, moreEqualities, this);
    }
  }

  /** Judges the conditions of a transaction whose guards are live. */
  TxnPath(
      Step.Choice root, List<Guard> guards, Dialect dialect, KeyReader reader, LiveTokens fences) {
    this.reader = reader;
    this.fences = fences;
    this.dialect = dialect;
    tokens.addAll(guards);
    follow(root, new Shown(guards, List.of(), null));
  }

  /** The guards, and the tokens of all choices that succeeded. */
  public List<Guard> tokens() {
    return tokens;
  }

  /** The tokens on the path that are not live. */
  public List<Guard> endedTokens() {
    return endedTokens;
  }

  /** The steps on fences that will run, in their order. */
  public List<Step.OfFence> fenceSteps() {
    return fenceSteps;
  }

  List<Taken> taken() {
    return taken;
  }

  Iterator<Boolean> decisions() {
    return decisions.iterator();
  }

  private void follow(Step.Choice choice, Shown above) {
    boolean succeeds = holds(choice.conditions());
    decisions.add(succeeds);
    Shown shown =
        succeeds && !choice.conditions().isEmpty() ? above.and(choice.conditions()) : above;
    for (Guard token : shown.tokens().subList(above.tokens().size(), shown.tokens().size())) {
      if (!tokens.contains(token)) {
        tokens.add(token);
      }
    }
    for (Step step : succeeds ? choice.success() : choice.failure()) {
      if (step instanceof Step.Choice nested) {
        follow(nested, shown);
      } else if (step instanceof Step.OfFence ofFence) {
        fenceSteps.add(ofFence);
      } else {
        taken.add(new Taken(step, shown));
      }
    }
  }

  /** Judges every token, so that one that has ended is noticed wherever it stands in the list. */
  private boolean holds(List<Condition> conditions) {
    boolean holds = true;
    for (Condition condition : conditions) {
      switch (condition) {
        case Condition.Token(var token) -> {
          if (!fences.isLive().test(token)) {
            endedTokens.add(token);
            holds = false;
          }
        }
        case Condition.Free(var fence) -> holds &= fences.ofFence().apply(fence) == null;
        case Condition.OfKeys compare ->
            holds = holds && !reader.budget().isExceeded() && reader.holds(compare, dialect);
      }
    }
    return holds;
  }
}
