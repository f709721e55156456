package dev.palisade.cli.txn;

import dev.palisade.cli.base.LeaseId;
import dev.palisade.client.Bytes;
import dev.palisade.client.FenceToken;
import dev.palisade.client.KeyRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An operation of a transaction as the user wrote it. */
public sealed interface Operation {
  /** {@code put KEY VALUE}. */
  record Put(Bytes key, Bytes value, PutFlags flags) implements Operation {}

  /** {@code get KEY}. */
  record Get(Bytes key) implements Operation {}

  /** {@code del} or {@code del-range}, as the verb says. */
  record Delete(String verb, KeyRange keys, boolean previous) implements Operation {}

  /** {@code range}, or {@code get} with more than a key. */
  record Range(String verb, KeyRange keys, RangeFlags flags, @Nullable Long atRevision)
      implements Operation {}

  /** {@code grant FENCE}. */
  record Grant(String fence, String holder, LeaseId lease) implements Operation {}

  /** {@code check FENCE}. */
  record Check(String fence) implements Operation {}

  /** {@code release NAME:TOKEN}. */
  record Release(FenceToken token) implements Operation {}

  /** A transaction: the outermost, or {@code if …; then …; else …; end}. */
  record If(List<Condition> conditions, List<Operation> then, List<Operation> otherwise)
      implements Operation {}
}
