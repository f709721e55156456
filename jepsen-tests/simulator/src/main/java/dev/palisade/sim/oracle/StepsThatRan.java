package dev.palisade.sim.oracle;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.command.StepResult;
import java.util.ArrayList;
import java.util.List;

/**
 * The path that a whole transaction took, from its outcome.
 *
 * @param steps in their order, without the choices
 * @param tokens its guards, and then the other tokens of the choices that succeeded
 */
record StepsThatRan(List<Step> steps, List<Guard> tokens) {

  static StepsThatRan of(Command.Txn txn, Outcome.TxnDone done) {
    StepsThatRan ran = new StepsThatRan(new ArrayList<>(), new ArrayList<>(txn.guards()));
    ran.add(txn.root(), done.root());
    return ran;
  }

  private void add(Step step, StepResult result) {
    if (!(step instanceof Step.Choice choice && result instanceof StepResult.Chosen chosen)) {
      steps.add(step);
      return;
    }
    for (Condition condition : choice.conditions()) {
      if (chosen.succeeded()
          && condition instanceof Condition.Token(var token)
          && !tokens.contains(token)) {
        tokens.add(token);
      }
    }
    List<Step> list = chosen.succeeded() ? choice.success() : choice.failure();
    for (int i = 0; i < list.size(); i++) {
      add(list.get(i), chosen.results().get(i));
    }
  }
}
