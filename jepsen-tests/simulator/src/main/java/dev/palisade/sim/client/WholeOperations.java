package dev.palisade.sim.client;

import static dev.palisade.sim.client.OperationGenerator.bytes;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Condition.Operator;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.Step;
import dev.palisade.sim.world.Rng;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Generates the operations of feature level 4 for one client: sorted ranges, nested transactions
 * that compare ranges and tokens, and a lock of keys whose holders and waiters write below its
 * prefix. Not thread-safe.
 */
final class WholeOperations {
  private static final String LOCK = "l";
  private static final String LOCKED_PREFIX = "r/";

  private final Rng rng;
  private final OperationGenerator parts;
  private final String lockKey;

  WholeOperations(Rng rng, String name, OperationGenerator parts) {
    this.rng = rng;
    this.parts = parts;
    // These keys have no lease, so from feature level 5 on only the lock's own key can hold it.
    lockKey = name.equals("c1") ? LOCK : LOCK + "/" + name;
  }

  ClientOperation next() {
    return switch (rng.below(16)) {
      case 0 -> write(new Command.ProtectByLock(bytes(LOCKED_PREFIX), new LockKeys(bytes(LOCK))));
      case 1 ->
          write(
              rng.chance(0.3)
                  ? new Command.Unprotect(bytes(LOCKED_PREFIX), List.of())
                  : new Command.Delete(KeyRange.ofKey(bytes(lockKey)), List.of(), false));
      case 2, 3 -> put(lockKey, List.of(), List.of(new Step.Get(bytes(lockKey))));
      case 4, 5 -> put(LOCKED_PREFIX + "a", List.of(isUnchanged(lockKey)), List.of());
      case 6, 7 -> put(parts.guardedKey(), List.of(new Condition.Token(parts.guard())), List.of());
      case 8, 9, 10, 11 -> put(parts.key(), conditions(), some(() -> step(2, this::anyWrite)));
      default ->
          rng.chance(0.8)
              ? new ClientOperation.Read(query())
              : new ClientOperation.StaleRead(query());
    };
  }

  private static ClientOperation write(Command command) {
    return new ClientOperation.Write(command, "");
  }

  /** A transaction that writes a unique value if it succeeds, and otherwise only reads. */
  private ClientOperation put(String key, List<Condition> conditions, List<Step> rest) {
    String value = parts.value();
    List<Step> success = new ArrayList<>(rest);
    success.addFirst(new Step.Put(bytes(key), bytes(value), 0L, rng.chance(0.3)));
    Step.Choice root = new Step.Choice(conditions, success, some(this::anyRead));
    return new ClientOperation.Write(new Command.Txn(root, List.of(), Dialect.WHOLE), value);
  }

  private Query query() {
    return rng.chance(0.5)
        ? new Query.Range(
            range(),
            rng.chance(0.3) ? new Query.At.Revision(parts.revision()) : new Query.At.Newest())
        : new Query.Txn(choice(1, this::anyRead));
  }

  private Step.Choice choice(int levelsBelow, Supplier<Step> other) {
    return new Step.Choice(
        conditions(), some(() -> step(levelsBelow, other)), some(() -> step(levelsBelow, other)));
  }

  private Step step(int levelsBelow, Supplier<Step> other) {
    return levelsBelow > 0 && rng.chance(0.3)
        ? choice(levelsBelow - 1, other)
        : rng.chance(0.5) ? anyRead() : other.get();
  }

  private Step anyRead() {
    return rng.chance(0.4)
        ? new Step.Get(bytes(parts.key()))
        : new Step.Range(range(), new Query.At.Newest());
  }

  /** A step that only a transaction in the log has here. */
  private Step anyWrite() {
    return switch (rng.below(3)) {
      case 0 -> new Step.Put(bytes(parts.key()), null, null, rng.chance(0.5));
      case 1 -> new Step.Delete(KeyRange.ofKey(bytes(parts.key())), rng.chance(0.5));
      default -> new Step.Range(range(), new Query.At.Revision(parts.revision()));
    };
  }

  private List<Condition> conditions() {
    return switch (rng.below(3)) {
      case 0 -> List.of();
      case 1 -> List.of(isUnchanged(parts.key()));
      default ->
          List.of(
              new Condition.Number(
                  parts.range(), Operator.LESS, Condition.Field.MOD_REVISION, parts.revision()));
    };
  }

  private Condition isUnchanged(String key) {
    return new Condition.Number(
        KeyRange.ofKey(bytes(key)),
        Operator.EQUAL,
        Condition.Field.MOD_REVISION,
        parts.modRevisionOf(key));
  }

  private RangeQuery range() {
    RangeQuery plain = parts.rangeQuery();
    return new RangeQuery(
        plain.keys(),
        rng.below(4),
        new RangeQuery.Sorting(rng.pick(List.of(RangeQuery.Order.values())), plain.direction()),
        plain.shape(),
        new RangeQuery.Window(rng.chance(0.2) ? parts.revision() : 0, 0),
        new RangeQuery.Window(0, rng.chance(0.2) ? parts.revision() : 0));
  }

  private List<Step> some(Supplier<Step> step) {
    return Stream.generate(step).limit(rng.below(3)).toList();
  }
}
