package dev.palisade.kv.state;

import static dev.palisade.kv.state.RandomRequests.bytes;

import dev.palisade.kv.model.NaiveModel;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Condition.Operator;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.LockKeys;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Query.At;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.store.Store;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/**
 * Random requests of feature levels 4 and 5: nested transactions whose compares often hold, locks
 * of keys, and lease ids that collide with each other and with those of later entries.
 */
public final class RandomWholeRequests {
  private static final String[] PREFIXES = {"a", "a/", "b", "c", "ÿ"};
  private static final String[] LOCKS = {"a", "a", "a/b", "c"};
  private static final String[] HOLDERS = {"a", "a/", "a/b", "a/bc", "c"};
  private static final long[] CHOSEN = {-1, -2, 0, 1, Long.MAX_VALUE, Long.MIN_VALUE};

  private final Random random;
  private final NaiveModel model;
  private final RandomRequests parts;

  public RandomWholeRequests(Random random, NaiveModel model) {
    this.random = random;
    this.model = model;
    parts = new RandomRequests(random, model);
  }

  /** A command for the entry at this index. */
  public Command command(long index) {
    return switch (random.nextInt(20)) {
      case 0 ->
          new Command.ProtectByLock(
              bytes(parts.pick(PREFIXES)), new LockKeys(bytes(parts.pick(LOCKS)), index % 3 == 0));
      case 1 ->
          index % 3 == 0
              ? new Command.ReplaceProtection(
                  bytes(parts.pick(PREFIXES)),
                  new LockKeys(bytes(parts.pick(LOCKS)), true),
                  parts.guards())
              : new Command.Unprotect(bytes(parts.pick(PREFIXES)), parts.guards());
      case 2 -> new Command.GrantLeaseAs(CHOSEN[random.nextInt(CHOSEN.length)], 5);
      case 3 -> new Command.GrantLeaseAs(index + random.nextInt(6), 5);
      case 4, 5 -> expiry();
      default ->
          new Command.Txn(
              choice(2, true), random.nextInt(3) == 0 ? parts.guards() : List.of(), Dialect.WHOLE);
    };
  }

  /** A command of feature level 5. */
  public Command withFences() {
    return switch (random.nextInt(6)) {
      case 0 -> new Command.RevokeLease(parts.lease(), parts.guards());
      case 1 ->
          new Command.Txn(
              new Step.Choice(
                  parts.list(
                      2,
                      () ->
                          random.nextBoolean()
                              ? parts.compare()
                              : equalityThatHolds(bytes(parts.pick(HOLDERS)))),
                  parts.list(4, parts::op),
                  parts.list(4, parts::op)),
              parts.guards(),
              Dialect.PAGED);
      default -> new Command.Txn(fenceChoice(1), List.of(), Dialect.WHOLE);
    };
  }

  private Step.Choice fenceChoice(int levelsBelow) {
    Command.Guard token = parts.guard();
    Supplier<Step> step =
        () ->
            switch (random.nextInt(levelsBelow + 6)) {
              case 0 ->
                  new Step.TakeFence(
                      parts.guard().fence(), "h", random.nextBoolean() ? 0 : parts.lease());
              case 1 -> new Step.ReleaseFence(token);
              case 2, 3 -> new Step.GetFence(parts.guard().fence());
              case 4, 5 -> step(0, true);
              default -> fenceChoice(levelsBelow - 1);
            };
    Condition condition =
        random.nextBoolean() ? new Condition.Token(token) : new Condition.Free(token.fence());
    return new Step.Choice(List.of(condition), parts.list(4, step), parts.list(2, step));
  }

  public Query query() {
    return switch (random.nextInt(6)) {
      case 5 ->
          new Query.Txn(
              new Step.Choice(
                  List.of(new Condition.Free(parts.guard().fence())),
                  List.of(),
                  List.of(new Step.GetFence(parts.guard().fence()))));
      case 0 -> new Query.Get(parts.key(), at());
      case 1, 2 -> new Query.Range(range(), at());
      default -> new Query.Txn(choice(2, random.nextInt(20) == 0));
    };
  }

  private Command expiry() {
    return new Command.ExpireLeases(
        1,
        parts.list(4, parts::lease).stream()
            .distinct()
            .sorted(Long::compareUnsigned)
            .map(id -> new Command.Expiring(id, random.nextInt(4) == 0 ? 0 : model.renewalsOf(id)))
            .toList());
  }

  private Step.Choice choice(int levelsBelow, boolean writes) {
    return new Step.Choice(
        parts.list(2, this::condition),
        parts.list(4, () -> step(levelsBelow, writes)),
        parts.list(2, () -> step(levelsBelow, writes)));
  }

  private Step step(int levelsBelow, boolean writes) {
    return switch (random.nextInt(writes ? 9 : 5)) {
      case 0 -> new Step.Get(parts.key());
      case 1 -> levelsBelow == 0 ? new Step.Get(parts.key()) : choice(levelsBelow - 1, writes);
      case 2, 3, 4 -> new Step.Range(range(), at());
      case 5 ->
          new Step.Delete(
              random.nextBoolean() ? KeyRange.ofKey(parts.key()) : parts.range(),
              random.nextBoolean());
      default ->
          new Step.Put(
              parts.key(),
              random.nextInt(12) == 0 ? null : parts.value(),
              random.nextInt(12) == 0
                  ? null
                  : Long.valueOf(random.nextInt(5) == 0 ? parts.lease() : 0),
              random.nextBoolean());
    };
  }

  private Condition condition() {
    Operator operator = parts.pick(Operator.values());
    return switch (random.nextInt(7)) {
      case 0 -> new Condition.Token(parts.guard());
      case 1 -> new Condition.Value(parts.range(), operator, parts.value());
      case 2 ->
          new Condition.Number(
              parts.range(), operator, parts.pick(Condition.Field.values()), random.nextInt(4));
      default -> equalityThatHolds(bytes(parts.pick(HOLDERS)));
    };
  }

  private Condition equalityThatHolds(byte[] key) {
    KeyValue pair = ((Query.Answer.Got) model.read(new Query.Get(key, new At.Newest()))).found();
    KeyRange keys = KeyRange.ofKey(key);
    if (pair != null && random.nextInt(4) == 0) {
      return new Condition.Value(keys, Operator.EQUAL, pair.value());
    }
    Condition.Field field = parts.pick(Condition.Field.values());
    long number =
        pair == null
            ? 0
            : switch (field) {
              case VERSION -> pair.version();
              case CREATE_REVISION -> pair.createRevision();
              case MOD_REVISION -> pair.modRevision();
              case LEASE -> pair.lease();
            };
    return new Condition.Number(keys, Operator.EQUAL, field, number);
  }

  private RangeQuery range() {
    return new RangeQuery(
        random.nextBoolean() ? parts.range() : new KeyRange(new byte[0], null),
        random.nextInt(4),
        new RangeQuery.Sorting(
            parts.pick(RangeQuery.Order.values()), parts.pick(Store.Direction.values())),
        parts.pick(RangeQuery.Shape.values()),
        new RangeQuery.Window(bound(), bound()),
        new RangeQuery.Window(bound(), bound()));
  }

  private long bound() {
    return random.nextInt(6) == 0 ? model.revision() - random.nextInt(20) : 0;
  }

  private At at() {
    long revision =
        Math.max(
            1,
            random.nextInt(4) == 0
                ? model.compactedRevision()
                : model.revision() + 1 - random.nextInt(12));
    return switch (random.nextInt(6)) {
      case 0 -> new At.Revision(revision);
      case 1 -> new At.Watchable(revision);
      default -> new At.Newest();
    };
  }
}
