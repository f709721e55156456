package dev.palisade.kv.model;

import dev.palisade.kv.state.codec.OutcomeCodec;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Query.Answer;
import java.util.HexFormat;

/** Converts outcomes and answers to text. Those that count as equal have equal texts. */
public final class Descriptions {
  private Descriptions() {}

  /** For the refusals with free wording, only the kind. */
  public static String of(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Invalid invalid -> "Invalid";
      case Outcome.NoRoom noRoom -> "NoRoom";
      case Outcome.Impossible impossible -> "Impossible " + impossible.reason();
      case Outcome.Unguarded _, Outcome.NotHolder _ -> "Unguarded";
      default -> exactly(outcome);
    };
  }

  /** The full content; arrays by their elements. */
  private static String exactly(Outcome outcome) {
    return outcome.getClass().getSimpleName()
        + " "
        + HexFormat.of().formatHex(OutcomeCodec.encode(outcome));
  }

  public static String of(Answer answer) {
    return switch (answer) {
      case Answer.Got(var found, var revision) ->
          "at " + revision + " " + exactly(new Outcome.PutDone(0, 0, found));
      case Answer.Ranged(var result, var revision) ->
          "at "
              + revision
              + " count "
              + result.count()
              + " more "
              + result.more()
              + " "
              + exactly(new Outcome.DeleteDone(0, 0, 0, result.pairs()));
      case Answer.Transacted(var root) -> exactly(new Outcome.TxnDone(root, 0, Dialect.WHOLE));
      case Answer.Refused refused -> "refused";
      default -> answer.toString();
    };
  }
}
