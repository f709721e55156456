package dev.palisade.sim.client;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.store.Store;
import dev.palisade.proto.kv.KeyValue;
import dev.palisade.proto.kv.Result;
import dev.palisade.proto.kv.TxnResult;
import dev.palisade.sim.world.Rng;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Generates the operations of one client at random: puts, deletes of keys and ranges,
 * compare-and-sets and transactions; grants and releases of fences; protected prefixes, some of
 * them nested; writes with tokens that may be stale; and reads of the newest or an older state. Not
 * thread-safe.
 */
final class OperationGenerator {
  private static final List<String> KEYS = List.of("a", "b", "c", "d", "e");
  private static final List<String> GUARDED = List.of("p/a", "p/b", "q/a");
  private static final List<String> FENCES = List.of("f", "g");
  private static final String EXTERNAL = "x";
  private static final List<String> PREFIXES = List.of("p/", "p/", "p/a", "p", "q/");
  private static final long UNMINTED = 1_000_000;
  private static final int LARGE_BYTES = 300_000;
  private static final int MOST_LARGE = 5;

  private final Rng rng;
  private final String name;
  private final double largeValueChance;
  private final LongSupplier lastHlc;
  private final TreeMap<String, Long> tokens = new TreeMap<>();
  private final TreeMap<String, Long> modRevisions = new TreeMap<>();
  private long revisionSeen = 1;
  private long made;
  private int madeLarge;

  /**
   * @param largeValueChance the probability that a put has a value so large that a few of them fill
   *     more than one batch
   * @param lastHlc the newest timestamp of the state; reads as of times near it are the interesting
   *     ones
   */
  OperationGenerator(Rng rng, String name, double largeValueChance, LongSupplier lastHlc) {
    this.lastHlc = lastHlc;
    this.rng = rng;
    this.name = name;
    this.largeValueChance = largeValueChance;
  }

  /** Records an answer, so that later operations can use it. */
  void learn(ClientOperation operation, Result result) {
    switch (result.getOutcomeCase()) {
      case PUT -> sawRevision(result.getPut().getRevision());
      case DELETE -> sawRevision(result.getDelete().getRevision());
      case RELEASE -> sawRevision(result.getRelease().getRevision());
      case TXN -> {
        sawRevision(result.getTxn().getRevision());
        for (TxnResult each : result.getTxn().getResultsList()) {
          if (each.getGet().hasKv()) {
            saw(each.getGet().getKv());
          }
        }
      }
      case GRANT -> {
        sawRevision(result.getGrant().getToken());
        if (operation instanceof ClientOperation.Write(Command.Grant grant, _)) {
          tokens.put(grant.fence(), result.getGrant().getToken());
        }
      }
      case GET -> {
        sawRevision(result.getGet().getRevision());
        if (result.getGet().hasKv()) {
          saw(result.getGet().getKv());
        } else if (operation instanceof ClientOperation.Read(Query.Get get)) {
          modRevisions.remove(new String(get.key(), StandardCharsets.ISO_8859_1));
        }
      }
      case RANGE -> sawRevision(result.getRange().getRevision());
      default -> {}
    }
  }

  private void saw(KeyValue pair) {
    modRevisions.put(pair.getKey().toString(StandardCharsets.ISO_8859_1), pair.getModRevision());
  }

  private void sawRevision(long revision) {
    revisionSeen = Math.max(revisionSeen, revision);
  }

  ClientOperation next() {
    if (largeValueChance > 0 && madeLarge < MOST_LARGE && rng.chance(largeValueChance)) {
      return putLarge();
    }
    int luck = rng.below(100);
    if (luck < 22) {
      return put(rng.pick(KEYS), List.of());
    }
    if (luck < 32) {
      return compareAndSet(rng.pick(KEYS));
    }
    if (luck < 35) {
      return delete(KeyRange.ofKey(bytes(rng.pick(KEYS))), List.of());
    }
    if (luck < 37) {
      return deleteRange();
    }
    if (luck < 42) {
      return transaction();
    }
    if (luck < 55) {
      return guarded();
    }
    if (luck < 63) {
      return fence();
    }
    if (luck < 65) {
      return new ClientOperation.Write(new Command.Compact(Math.max(1, revisionSeen - 20)), "");
    }
    if (luck < 90) {
      return new ClientOperation.Read(query());
    }
    return new ClientOperation.StaleRead(query());
  }

  /** A plain put, which the store never refuses. */
  ClientOperation put() {
    return put(rng.pick(KEYS), List.of());
  }

  private ClientOperation put(String key, List<Guard> guards) {
    String value = value();
    boolean returnPrevious = rng.chance(0.15);
    return new ClientOperation.Write(
        new Command.Put(bytes(key), bytes(value), guards, returnPrevious), value);
  }

  private ClientOperation compareAndSet(String key) {
    String value = value();
    long expected = modRevisions.getOrDefault(key, 0L);
    return new ClientOperation.Write(
        new Command.Txn(
            new Step.Choice(
                List.of(
                    new Condition.Number(
                        KeyRange.ofKey(bytes(key)),
                        Condition.Operator.EQUAL,
                        Condition.Field.MOD_REVISION,
                        expected)),
                List.of(new Step.Put(bytes(key), bytes(value), 0L, false)),
                List.of(new Step.Get(bytes(key)))),
            List.of(),
            Dialect.PAGED),
        value);
  }

  private ClientOperation delete(KeyRange range, List<Guard> guards) {
    return new ClientOperation.Write(new Command.Delete(range, guards, rng.chance(0.4)), "");
  }

  private ClientOperation deleteRange() {
    return delete(range(), rng.chance(0.5) ? guards() : List.of());
  }

  /** A transaction of a put with a unique value and random other operations. */
  private ClientOperation transaction() {
    String value = value();
    List<Step> ops = new ArrayList<>();
    String key = rng.pick(KEYS);
    ops.add(new Step.Put(bytes(key), bytes(value), 0L, rng.chance(0.3)));
    if (rng.chance(0.5)) {
      ops.add(new Step.Put(bytes(rng.pick(GUARDED)), bytes(value), 0L, rng.chance(0.3)));
    }
    for (int more = rng.below(3); more > 0; more--) {
      ops.add(rng.below(ops.size() + 1), anyOp());
    }
    return new ClientOperation.Write(
        new Command.Txn(
            new Step.Choice(List.of(), ops, List.of()),
            rng.chance(0.6) ? guards() : List.of(),
            Dialect.PAGED),
        value);
  }

  private Step anyOp() {
    return switch (rng.below(4)) {
      case 0 -> new Step.Delete(KeyRange.ofKey(bytes(rng.pick(anyKeys()))), rng.chance(0.5));
      case 1 -> new Step.Delete(range(), rng.chance(0.5));
      case 2 -> new Step.Get(bytes(rng.pick(anyKeys())));
      default -> new Step.Range(rangeQuery(), new Query.At.Newest());
    };
  }

  String key() {
    return rng.pick(KEYS);
  }

  String guardedKey() {
    return rng.pick(GUARDED);
  }

  /** As this client last saw it; 0 if it has not seen the key. */
  long modRevisionOf(String key) {
    return modRevisions.getOrDefault(key, 0L);
  }

  private List<String> anyKeys() {
    return rng.chance(0.7) ? KEYS : GUARDED;
  }

  private ClientOperation guarded() {
    String key = rng.pick(GUARDED);
    return put(key, rng.chance(0.85) ? guards() : List.of());
  }

  /** Usually one guard; two if prefixes are nested. */
  private List<Guard> guards() {
    return rng.chance(0.25) ? List.of(guard(), guard()) : List.of(guard());
  }

  /** A token that this client was granted earlier, or one that it made up. */
  Guard guard() {
    if (rng.chance(0.2)) {
      return new Guard(EXTERNAL, rng.between(1, 20 + made));
    }
    String fence = rng.pick(FENCES);
    long token = tokens.getOrDefault(fence, 1L);
    return new Guard(fence, rng.chance(0.05) ? token + UNMINTED : token);
  }

  private ClientOperation fence() {
    String fence = rng.pick(FENCES);
    Command command =
        switch (rng.below(10)) {
          case 0, 1 -> new Command.Protect(bytes(rng.pick(PREFIXES)), rng.pick(FENCES));
          case 2 ->
              new Command.Unprotect(
                  bytes(rng.pick(PREFIXES)), rng.chance(0.7) ? List.of(guard()) : List.of());
          case 3 -> new Command.DeclareExternal(EXTERNAL, rng.between(0, 10 + made));
          case 4 -> new Command.Release(new Guard(fence, tokens.getOrDefault(fence, 1L)));
          default -> new Command.Grant(fence, name, rng.chance(0.3));
        };
    return new ClientOperation.Write(command, "");
  }

  private Query query() {
    Query.At at =
        switch (rng.below(8)) {
          case 0 -> new Query.At.Revision(revision());
          case 1, 2 -> asOfTime();
          default -> new Query.At.Newest();
        };
    return rng.chance(0.12)
        ? new Query.Range(rangeQuery(), at)
        : new Query.Get(bytes(rng.pick(anyKeys())), at);
  }

  /** Usually a revision that the client has seen; sometimes one that may not exist yet. */
  long revision() {
    long least = Math.max(1, revisionSeen - 30);
    return rng.between(least, revisionSeen + (rng.chance(0.1) ? 10 : 1));
  }

  RangeQuery rangeQuery() {
    return new RangeQuery(
        range(),
        rng.chance(0.7) ? 100 : 1 + rng.below(3),
        rng.chance(0.7) ? Store.Direction.ASCENDING : Store.Direction.DESCENDING,
        rng.pick(
            List.of(
                RangeQuery.Shape.PAIRS,
                RangeQuery.Shape.PAIRS,
                RangeQuery.Shape.KEYS,
                RangeQuery.Shape.COUNT)));
  }

  /** A range of plain keys, protected keys or both; never the one with the large value. */
  KeyRange range() {
    return switch (rng.below(5)) {
      case 0 -> new KeyRange(bytes("b"), bytes("d"));
      case 1 -> new KeyRange(bytes("d"), bytes("p/b"));
      case 2 -> new KeyRange(bytes("p/a"), bytes("p/c"));
      case 3 -> new KeyRange(bytes("p/b"), bytes("q/b"));
      default -> new KeyRange(bytes("a"), bytes("y"));
    };
  }

  /**
   * A time just before, at or soon after the newest timestamp; sometimes too far ahead for any
   * clock.
   */
  private Query.At asOfTime() {
    long last = lastHlc.getAsLong();
    long spread = rng.pick(List.of(3L, 20L << 16, 700L << 16));
    return new Query.At.Hlc(Math.max(1, last + rng.between(-spread, spread)));
  }

  String value() {
    return name + "-" + ++made;
  }

  /** A value with padding, under a key that no client reads. */
  private ClientOperation putLarge() {
    madeLarge++;
    String value = value();
    byte[] stored = bytes(value + ".".repeat(LARGE_BYTES));
    return new ClientOperation.Write(new Command.Put(bytes("z"), stored, List.of(), false), value);
  }

  /** A put whose answer is not short if it follows another, so that it is proposed twice. */
  ClientOperation swapLong() {
    String value = value();
    byte[] stored = bytes(value + ".".repeat(Limits.SMALL_ANSWER_BYTES));
    return new ClientOperation.Write(new Command.Put(bytes("zz"), stored, List.of(), true), value);
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }
}
