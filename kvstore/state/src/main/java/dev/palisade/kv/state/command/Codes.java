package dev.palisade.kv.state.command;

import dev.palisade.kv.state.command.Condition.Operator;
import dev.palisade.kv.state.command.Outcome.FenceKind;
import dev.palisade.kv.state.command.Outcome.Fenced.Reason;
import dev.palisade.kv.state.command.RangeQuery.Shape;
import dev.palisade.kv.state.store.Store.Direction;
import java.util.function.ToIntFunction;

/** Numeric codes in payloads and rows. On disk: never renumber. */
public final class Codes {
  private Codes() {}

  public static int of(Operator operator) {
    return switch (operator) {
      case EQUAL -> 0;
      case NOT_EQUAL -> 1;
      case GREATER -> 2;
      case LESS -> 3;
    };
  }

  public static Operator operator(PayloadReader reader) {
    return constant(reader, Operator.values(), Codes::of, "compare operator");
  }

  public static int of(Direction direction) {
    return switch (direction) {
      case ASCENDING -> 0;
      case DESCENDING -> 1;
    };
  }

  public static Direction direction(PayloadReader reader) {
    return reader.bool() ? Direction.DESCENDING : Direction.ASCENDING;
  }

  public static int of(Shape shape) {
    return switch (shape) {
      case PAIRS -> 0;
      case KEYS -> 1;
      case COUNT -> 2;
    };
  }

  public static Shape shape(PayloadReader reader) {
    return constant(reader, Shape.values(), Codes::of, "range shape");
  }

  public static int of(Condition.Field field) {
    return switch (field) {
      case VERSION -> 0;
      case CREATE_REVISION -> 1;
      case MOD_REVISION -> 2;
      case LEASE -> 3;
    };
  }

  public static Condition.Field field(PayloadReader reader) {
    return constant(reader, Condition.Field.values(), Codes::of, "compare field");
  }

  public static int of(RangeQuery.Order order) {
    return switch (order) {
      case KEY -> 0;
      case VERSION -> 1;
      case CREATE_REVISION -> 2;
      case MOD_REVISION -> 3;
      case VALUE -> 4;
    };
  }

  public static RangeQuery.Order order(PayloadReader reader) {
    return constant(reader, RangeQuery.Order.values(), Codes::of, "range order");
  }

  public static int of(Outcome.Impossible.Reason reason) {
    return switch (reason) {
      case FUTURE_REVISION -> 0;
      case NO_SUCH_KEY -> 1;
      case LEASE_EXISTS -> 2;
      case ANSWER_TOO_LONG -> 3;
      case CHANGED -> 4;
    };
  }

  public static Outcome.Impossible.Reason reasonOfImpossible(PayloadReader reader) {
    return constant(reader, Outcome.Impossible.Reason.values(), Codes::of, "refusal reason");
  }

  private static <T> T constant(
      PayloadReader reader, T[] all, ToIntFunction<T> codeOf, String what) {
    int code = reader.number8();
    for (T each : all) {
      if (codeOf.applyAsInt(each) == code) {
        return each;
      }
    }
    throw reader.malformed(what + " " + code);
  }

  public static int of(FenceKind kind) {
    return switch (kind) {
      case MINTED -> 0;
      case EXTERNAL -> 1;
    };
  }

  public static FenceKind fenceKind(PayloadReader reader) {
    return reader.bool() ? FenceKind.EXTERNAL : FenceKind.MINTED;
  }

  public static int of(LockShare.Mode mode) {
    return switch (mode) {
      case EXCLUSIVE -> 0;
      case SHARED -> 1;
      case PERMITS -> 2;
    };
  }

  public static LockShare.Mode lockMode(PayloadReader reader) {
    return constant(reader, LockShare.Mode.values(), Codes::of, "lock mode");
  }

  public static int of(Reason reason) {
    return switch (reason) {
      case STALE -> 0;
      case NEVER_MINTED -> 1;
      case RELEASED -> 2;
      case HELD -> 3;
      case NO_SUCH_FENCE -> 4;
      case PARENT_ENDED -> 5;
    };
  }

  public static Reason reason(PayloadReader reader) {
    return constant(reader, Reason.values(), Codes::of, "refusal reason");
  }
}
