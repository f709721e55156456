package dev.palisade.cli.txn;

import dev.palisade.cli.base.LeaseId;
import dev.palisade.client.Bytes;
import dev.palisade.client.FenceToken;
import dev.palisade.client.KeyRange;
import dev.palisade.client.Txn;

/** A condition of a transaction as the user wrote it. */
public sealed interface Condition {
  /** {@code value(KEYS) = 'text'}. */
  record Value(KeyRange keys, Txn.Operator relation, Bytes value) implements Condition {}

  /** {@code version(KEYS) = 0} and its like. */
  record Number(KeyRange keys, Txn.Operator relation, Txn.Field field, long number)
      implements Condition {}

  /** {@code lease(KEYS) = 7}. */
  record Lease(KeyRange keys, Txn.Operator relation, LeaseId lease) implements Condition {}

  /** {@code live(NAME:TOKEN)}. */
  record Live(FenceToken token) implements Condition {}

  /** {@code free(FENCE)}. */
  record Free(String fence) implements Condition {}
}
