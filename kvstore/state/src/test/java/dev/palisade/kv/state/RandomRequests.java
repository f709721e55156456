package dev.palisade.kv.state;

import dev.palisade.kv.access.Caller;
import dev.palisade.kv.model.NaiveModel;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.LockShare;
import dev.palisade.kv.state.command.Outcome.FenceState;
import dev.palisade.kv.state.command.Protector;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Query.At;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.store.Store;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Requests that are often meaningful in the model's state: few keys with unusual bytes, tokens near
 * the live ones, sessions that exist or existed.
 */
public final class RandomRequests {
  private static final String[] KEYS = {
    "a", "a\0", "a\0\0", "a\0ÿ", "a/", "a/b", "a/bc", "b", "b\u0001", "\0", "ÿ", "ÿÿ", "c", "d"
  };
  private static final String[] FENCES = {"f", "g", "h", "zk", "e", "i"};
  private static final String[] LOCKS = {"f", "g"};
  private static final String[] PREFIXES = {"a", "a/", "a/b", "b", "ÿ"};

  private final Random random;
  private final NaiveModel model;

  public RandomRequests(Random random, NaiveModel model) {
    this.random = random;
    this.model = model;
  }

  /** A request, more often than not with a session when there is one. */
  public Request next() {
    Command command = command();
    Request.Once once = model.sessions().isEmpty() || random.nextInt(3) == 0 ? null : once();
    return new Request(once, command);
  }

  /** The same from one of several callers, and sometimes with a command that frees room. */
  Request nextWhileDraining() {
    Request request = next();
    if (random.nextInt(6) == 0) {
      request = new Request(request.once(), random.nextInt(3) == 0 ? freeing() : fenceCommand());
    }
    return random.nextInt(4) == 0 ? request : request.by(new Caller.Known(principal(), 1));
  }

  /** A transaction also ends a lease, often one to which it attaches a key. */
  Request endingLease(Request request) {
    if (!(request.command() instanceof Command.Txn(var root, var guards, var dialect, _))) {
      return request;
    }
    long lease =
        root.allSteps().stream()
            .map(step -> step instanceof Step.Put put ? put.lease() : null)
            .filter(attached -> attached != null && attached != 0 && random.nextBoolean())
            .findFirst()
            .orElseGet(this::lease);
    Dialect newer = dialect == Dialect.FLAT ? Dialect.PAGED : dialect;
    return new Request(request.once(), new Command.Txn(root, guards, newer, lease))
        .by(request.caller());
  }

  private String principal() {
    return random.nextInt(5) == 0 ? "q" : "p";
  }

  private Command freeing() {
    Request.Once once = model.sessions().isEmpty() ? new Request.Once(1, 1, 0) : once();
    return switch (random.nextInt(12)) {
      case 0 -> new Command.EndHoldings(principal());
      case 1, 2 ->
          new Command.EndIdleSessions(List.of(once.session()), once.session() + random.nextInt(40));
      case 3, 4, 5 ->
          new Command.DropAnswers(
              List.of(new Command.Acknowledged(once.session(), once.sequence())));
      default -> new Command.DeleteFence(pick(FENCES), random.nextBoolean());
    };
  }

  public Query query() {
    if (random.nextInt(5) == 0) {
      return new Query.PastOfFence(pick(FENCES));
    }
    At at =
        switch (random.nextInt(4)) {
          case 0 -> new At.Newest();
          case 1 -> new At.Revision(random.nextLong(model.revision() + 3));
          case 2 -> new At.Token(guard());
          default ->
              new At.Hlc(
                  model.hlcOf(random.nextLong(model.revision() + 1)) + random.nextInt(3) - 1);
        };
    return random.nextBoolean() ? new Query.Get(key(), at) : new Query.Range(rangeQuery(), at);
  }

  private Request.Once once() {
    List<Long> ids = model.sessions();
    long id = random.nextInt(12) == 0 ? 1 : ids.get(random.nextInt(ids.size()));
    long sequence =
        Math.max(
            1, model.newestSequence(id) + random.nextInt(4) - (random.nextInt(4) == 0 ? 3 : 0));
    long acknowledged = random.nextInt(3) == 0 ? Math.max(0, sequence - random.nextInt(6)) : 0;
    return new Request.Once(id, sequence, acknowledged);
  }

  /** A command of the contest between a native lock and the etcd lock of its name. */
  Command contest() {
    String lock = pick(LOCKS);
    long lease = lease();
    byte[] key = bytes(lock + "/" + Long.toString(lease, random.nextInt(8) == 0 ? 10 : 16));
    Step put = new Step.Put(key, value(), random.nextInt(8) == 0 ? lease() : lease, false);
    Step delete = new Step.Delete(new KeyRange(bytes(lock + "/"), bytes(lock + "0")), false);
    Step take = new Step.TakeFence(lock, "", random.nextBoolean() ? 0 : lease);
    List<Step> steps =
        switch (random.nextInt(12)) {
          case 0, 1 -> List.of(delete);
          case 2 -> List.of(put, take);
          case 3 -> List.of(put, delete);
          default -> List.of(put);
        };
    return switch (random.nextInt(12)) {
      case 0, 1 -> new Command.CheckpointLeases(1, List.of());
      case 2 -> leaseCommand();
      case 3 -> new Command.Release(guard(lock));
      case 4, 5, 6 -> lockCommand();
      default ->
          new Command.Txn(new Step.Choice(List.of(), steps, List.of()), List.of(), Dialect.PAGED);
    };
  }

  private Command command() {
    if (random.nextInt(4) == 0) {
      return random.nextInt(3) == 0 ? leaseCommand() : lockCommand();
    }
    if (random.nextInt(25) == 0) {
      return quotaCommand();
    }
    int dice = random.nextInt(100);
    if (dice < 35) {
      long lease = random.nextInt(3) == 0 ? lease() : 0;
      return new Command.Put(key(), value(), guards(), random.nextBoolean(), lease);
    }
    if (dice < 50) {
      return new Command.Delete(range(), guards(), random.nextBoolean());
    }
    if (dice < 70) {
      return new Command.Txn(
          new Step.Choice(list(2, this::compare), list(4, this::op), list(4, this::op)),
          guards(),
          Dialect.FLAT);
    }
    if (dice < 72) {
      return new Command.Compact(model.revision() + 2 - random.nextInt(8));
    }
    if (dice < 90) {
      return fenceCommand();
    }
    if (dice < 97) {
      return new Command.OpenSession(1_000 + random.nextInt(10));
    }
    long session = model.sessions().isEmpty() ? 1 : model.sessions().getFirst();
    return dice < 99
        ? new Command.CloseSession(session)
        : new Command.ExpireSessions(List.of(session, 1L));
  }

  private Command quotaCommand() {
    byte[] prefix = random.nextInt(6) == 0 ? new byte[0] : bytes(pick(PREFIXES));
    return random.nextInt(3) == 0
        ? new Command.RemoveQuota(prefix)
        : new Command.SetQuota(prefix, random.nextInt(16));
  }

  private Command fenceCommand() {
    String fence = pick(FENCES);
    return switch (random.nextInt(7)) {
      case 0, 1 ->
          new Command.Grant(
              fence,
              "holder " + random.nextInt(3),
              random.nextBoolean(),
              random.nextInt(3) == 0 ? guard() : null,
              random.nextInt(3) == 0);
      case 2 -> new Command.Release(guard());
      case 3 ->
          new Command.DeclareExternal(random.nextInt(4) > 0 ? "zk" : fence, random.nextInt(40));
      case 4 ->
          random.nextInt(3) == 0
              ? new Command.ReplaceProtection(
                  bytes(pick(PREFIXES)), new Protector.Fence(fence), guards())
              : new Command.Protect(bytes(pick(PREFIXES)), fence);
      case 5 -> new Command.NoteRefusals(list(2, this::guard));
      default -> new Command.Unprotect(bytes(pick(PREFIXES)), guards());
    };
  }

  private Command leaseCommand() {
    long term = 1 + random.nextInt(8) / 7;
    long renewals = random.nextInt(8) / 6;
    TreeSet<Long> some = new TreeSet<>(Long::compareUnsigned);
    some.addAll(list(3, this::lease));
    some.remove(0L);
    if (model.newestSpare() != 0 && random.nextBoolean()) {
      return withSpare(model.newestSpare() - (random.nextBoolean() ? 0 : random.nextInt(4) - 1));
    }
    return switch (random.nextInt(8)) {
      case 0, 1, 2, 3 -> new Command.GrantLease(1 + random.nextInt(10));
      case 4 -> new Command.RenewLeases(List.copyOf(some));
      case 5 ->
          new Command.CheckpointLeases(
              term,
              some.stream()
                  .map(id -> new Command.Remaining(id, renewals, random.nextInt(10)))
                  .toList());
      case 6 ->
          new Command.ExpireLeases(
              term, some.stream().map(id -> new Command.Expiring(id, renewals)).toList());
      default ->
          random.nextInt(3) == 0
              ? new Command.RevokeLeases(list(4, this::lease))
              : new Command.RevokeLease(lease(), List.of());
    };
  }

  private Command withSpare(long spare) {
    return switch (random.nextInt(6)) {
      case 0 ->
          random.nextInt(3) == 0
              ? new Command.RevokeLeases(List.of(lease(), spare))
              : new Command.RevokeLease(spare, List.of());
      case 1 -> new Command.SpareAcquire(acquire(pick(LOCKS), lease()), 0);
      default -> new Command.SpareAcquire(acquire(pick(FENCES), spare), 1 + random.nextInt(10));
    };
  }

  private Command.Acquire acquire(String lock, long lease) {
    return new Command.Acquire(
        lock, lease, "holder " + random.nextInt(3), share(), random.nextInt(5) == 0);
  }

  /** Mostly one that exists. */
  long lease() {
    List<Long> ids = model.leases();
    return ids.isEmpty() || random.nextInt(12) == 0 ? 1 : ids.get(random.nextInt(ids.size()));
  }

  private Command lockCommand() {
    String lock = random.nextInt(10) == 0 ? pick(FENCES) : pick(LOCKS);
    List<Long> tickets = model.tickets(lock);
    return switch (random.nextInt(8)) {
      case 0 ->
          new Command.Leave(
              lock, tickets.isEmpty() ? 1 : tickets.get(random.nextInt(tickets.size())));
      case 1 -> new Command.Release(guard(lock));
      case 2 -> new Command.Proclaim(guard(lock), value());
      default -> acquire(lock, lease());
    };
  }

  private LockShare share() {
    return switch (random.nextInt(5)) {
      case 0 -> LockShare.EXCLUSIVE;
      case 1, 2 -> LockShare.SHARED;
      default -> new LockShare(LockShare.Mode.PERMITS, 1 + random.nextInt(2), 3);
    };
  }

  /** Often the guards of all fences that protect a prefix. */
  List<Guard> guards() {
    List<Guard> guards = new ArrayList<>();
    if (random.nextInt(3) == 0) {
      for (String fence : model.protectingFences()) {
        FenceState state = model.fence(fence);
        if (state != null && state.currentToken() > 0) {
          guards.add(new Guard(fence, state.currentToken()));
        }
      }
    }
    if (random.nextInt(4) == 0) {
      guards.add(guard());
    }
    return guards;
  }

  Guard guard() {
    return guard(random.nextInt(3) == 0 ? pick(LOCKS) : pick(FENCES));
  }

  private Guard guard(String fence) {
    List<Long> tokens = model.tokens(fence);
    if (!tokens.isEmpty() && random.nextBoolean()) {
      return new Guard(fence, tokens.get(random.nextInt(tokens.size())));
    }
    FenceState state = model.fence(fence);
    long token =
        state == null ? 1 : state.currentToken() + random.nextInt(8) / 6 - random.nextInt(8) / 7;
    return new Guard(fence, token);
  }

  Condition compare() {
    Condition.Operator operator = pick(Condition.Operator.values());
    return random.nextBoolean()
        ? new Condition.Value(KeyRange.ofKey(key()), operator, value())
        : new Condition.Number(
            KeyRange.ofKey(key()),
            operator,
            Condition.Field.values()[random.nextInt(3)],
            random.nextInt(5));
  }

  Step op() {
    return switch (random.nextInt(4)) {
      case 0 ->
          new Step.Put(key(), value(), random.nextInt(6) == 0 ? lease() : 0, random.nextBoolean());
      case 1 -> new Step.Delete(range(), random.nextBoolean());
      case 2 -> new Step.Get(key());
      default -> new Step.Range(rangeQuery(), new Query.At.Newest());
    };
  }

  private RangeQuery rangeQuery() {
    return new RangeQuery(
        range(),
        1 + random.nextInt(5),
        pick(Store.Direction.values()),
        pick(RangeQuery.Shape.values()));
  }

  KeyRange range() {
    byte[] from = random.nextInt(8) == 0 ? new byte[0] : key();
    if (random.nextInt(3) == 0) {
      return KeyRange.ofKey(key());
    }
    byte @Nullable [] toExclusive = random.nextInt(4) == 0 ? null : key();
    return new KeyRange(from, toExclusive);
  }

  byte[] key() {
    return bytes(pick(KEYS));
  }

  /** One byte for each character. */
  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  byte[] value() {
    byte[] value = new byte[random.nextInt(3)];
    for (int i = 0; i < value.length; i++) {
      value[i] = (byte) random.nextInt(3);
    }
    return value;
  }

  <T> T pick(T[] choices) {
    return choices[random.nextInt(choices.length)];
  }

  <T> List<T> list(int most, Supplier<T> item) {
    List<T> items = new ArrayList<>();
    int count = random.nextInt(most + 1);
    for (int i = 0; i < count; i++) {
      items.add(item.get());
    }
    return items;
  }
}
