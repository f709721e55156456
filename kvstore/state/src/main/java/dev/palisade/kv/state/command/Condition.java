package dev.palisade.kv.state.command;

import dev.palisade.kv.state.command.Command.Compare.Operator;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;

/** A compare of a whole transaction. */
public sealed interface Condition {

  /** Must hold for every key of a range. A range without keys counts as one absent key. */
  sealed interface OfKeys extends Condition {
    KeyRange keys();

    Operator operator();
  }

  /** Compares values; it never holds for an absent key. */
  record Value(KeyRange keys, Operator operator, byte[] value) implements OfKeys {}

  /** Compares a number of each key, which is 0 for an absent one. */
  record Number(KeyRange keys, Operator operator, Field field, long number) implements OfKeys {}

  /** Holds if the token is live. If its choice succeeds, the steps below carry the token. */
  record Token(Guard token) implements Condition {}

  /** Which number to compare. */
  enum Field {
    VERSION,
    CREATE_REVISION,
    MOD_REVISION,
    LEASE
  }
}
