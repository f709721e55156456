package dev.palisade.kv.state.command;

import dev.palisade.kv.state.command.Command.Compare.Field;
import dev.palisade.kv.state.command.Command.Compare.Operator;
import dev.palisade.kv.state.command.Outcome.FenceKind;
import dev.palisade.kv.state.command.Outcome.Fenced.Reason;
import dev.palisade.kv.state.command.RangeQuery.Shape;
import dev.palisade.kv.state.store.Store.Direction;
import java.util.function.ToIntFunction;

/** Numeric codes in payloads and rows. On disk: never renumber. */
public final class Codes {
  private Codes() {}

  static int of(Operator operator) {
    return switch (operator) {
      case EQUAL -> 0;
      case NOT_EQUAL -> 1;
      case GREATER -> 2;
      case LESS -> 3;
    };
  }

  static Operator operator(PayloadReader reader) {
    int code = reader.number8();
    return switch (code) {
      case 0 -> Operator.EQUAL;
      case 1 -> Operator.NOT_EQUAL;
      case 2 -> Operator.GREATER;
      case 3 -> Operator.LESS;
      default -> throw reader.malformed("compare operator " + code);
    };
  }

  static int of(Field field) {
    return switch (field) {
      case VERSION -> 0;
      case CREATE_REVISION -> 1;
      case MOD_REVISION -> 2;
    };
  }

  static Field field(PayloadReader reader) {
    int code = reader.number8();
    return switch (code) {
      case 0 -> Field.VERSION;
      case 1 -> Field.CREATE_REVISION;
      case 2 -> Field.MOD_REVISION;
      default -> throw reader.malformed("compare field " + code);
    };
  }

  static int of(Direction direction) {
    return switch (direction) {
      case ASCENDING -> 0;
      case DESCENDING -> 1;
    };
  }

  static Direction direction(PayloadReader reader) {
    return reader.bool() ? Direction.DESCENDING : Direction.ASCENDING;
  }

  static int of(Shape shape) {
    return switch (shape) {
      case PAIRS -> 0;
      case KEYS -> 1;
      case COUNT -> 2;
    };
  }

  static Shape shape(PayloadReader reader) {
    int code = reader.number8();
    return switch (code) {
      case 0 -> Shape.PAIRS;
      case 1 -> Shape.KEYS;
      case 2 -> Shape.COUNT;
      default -> throw reader.malformed("range shape " + code);
    };
  }

  static int of(Condition.Field field) {
    return switch (field) {
      case VERSION -> 0;
      case CREATE_REVISION -> 1;
      case MOD_REVISION -> 2;
      case LEASE -> 3;
    };
  }

  static Condition.Field fieldOfCondition(PayloadReader reader) {
    return constant(reader, Condition.Field.values(), Codes::of, "compare field");
  }

  static int of(RangeQuery.Order order) {
    return switch (order) {
      case KEY -> 0;
      case VERSION -> 1;
      case CREATE_REVISION -> 2;
      case MOD_REVISION -> 3;
      case VALUE -> 4;
    };
  }

  static RangeQuery.Order order(PayloadReader reader) {
    return constant(reader, RangeQuery.Order.values(), Codes::of, "range order");
  }

  static int of(Outcome.Impossible.Reason reason) {
    return switch (reason) {
      case FUTURE_REVISION -> 0;
      case NO_SUCH_KEY -> 1;
      case LEASE_EXISTS -> 2;
      case ANSWER_TOO_LONG -> 3;
      case CHANGED -> 4;
    };
  }

  static Outcome.Impossible.Reason reasonOfImpossible(PayloadReader reader) {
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

  static int of(LockShare.Mode mode) {
    return switch (mode) {
      case EXCLUSIVE -> 0;
      case SHARED -> 1;
      case PERMITS -> 2;
    };
  }

  static LockShare.Mode lockMode(PayloadReader reader) {
    int code = reader.number8();
    return switch (code) {
      case 0 -> LockShare.Mode.EXCLUSIVE;
      case 1 -> LockShare.Mode.SHARED;
      case 2 -> LockShare.Mode.PERMITS;
      default -> throw reader.malformed("lock mode " + code);
    };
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
    int code = reader.number8();
    return switch (code) {
      case 0 -> Reason.STALE;
      case 1 -> Reason.NEVER_MINTED;
      case 2 -> Reason.RELEASED;
      case 3 -> Reason.HELD;
      case 4 -> Reason.NO_SUCH_FENCE;
      case 5 -> Reason.PARENT_ENDED;
      default -> throw reader.malformed("refusal reason " + code);
    };
  }
}
