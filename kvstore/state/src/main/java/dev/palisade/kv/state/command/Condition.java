package dev.palisade.kv.state.command;

import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;

/** A compare of a transaction. */
public sealed interface Condition {

  /** Must hold for every key of a range. A range without keys counts as one absent key. */
  sealed interface OfKeys extends Condition {
    KeyRange keys();

    Operator operator();
  }

  /** Compares values; the {@link Dialect} says what holds for an absent key. */
  record Value(KeyRange keys, Operator operator, byte[] value) implements OfKeys {}

  /** Compares a number of each key, which is 0 for an absent one. */
  record Number(KeyRange keys, Operator operator, Field field, long number) implements OfKeys {}

  /** Holds if the token is live. If its choice succeeds, the steps below carry the token. */
  record Token(Guard token) implements Condition {}

  /** Holds if no token of the fence is live. */
  record Free(String fence) implements Condition {}

  /** How to compare. */
  enum Operator {
    EQUAL,
    NOT_EQUAL,
    GREATER,
    LESS;

    /** Whether it holds for this result of a comparator. */
    public boolean holds(int order) {
      return switch (this) {
        case EQUAL -> order == 0;
        case NOT_EQUAL -> order != 0;
        case GREATER -> order > 0;
        case LESS -> order < 0;
      };
    }

    public boolean isOrder() {
      return this == GREATER || this == LESS;
    }
  }

  /** Which number to compare. */
  enum Field {
    VERSION,
    CREATE_REVISION,
    MOD_REVISION,
    LEASE
  }
}
