package dev.palisade.sim.etcd;

import dev.palisade.kv.etcd.call.FenceKeys;
import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.proto.etcd.Compare;
import dev.palisade.proto.etcd.DeleteRangeRequest;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.TxnResponse;
import dev.palisade.sim.oracle.AtomicCalls;
import dev.palisade.sim.oracle.KeyState.Pair;
import dev.palisade.sim.oracle.Oracle;
import dev.palisade.sim.oracle.Violation;
import dev.palisade.sim.world.Rng;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * Random calls of etcd's service KV. As evidence for a write it offers whatever it has seen: tokens
 * and keys that may be stale, a waiter's, or no lock's at all. Not thread-safe.
 */
final class KeyUser {
  private static final int MOST_SEEN = 12;

  /** Other recipes put one of these between the name of a lock and their id. */
  private static final List<String> RIVALS = List.of("/", "//", "//", "///", "/part/", "//part/");

  private final EtcdClient client;
  private final Session session;
  private final Workload workload;
  private final Rng rng;
  private final List<Pair> seen = new ArrayList<>();

  KeyUser(EtcdClient client, Session session) {
    this.client = client;
    this.session = session;
    workload = client.workload();
    rng = workload.rng();
  }

  void begin() {
    repeat("lists", 400, this::list);
    repeat("puts", 800, this::put);
    repeat("deletions", 3_000, this::delete);
    repeat("lists between puts", 1_500, this::listBetweenPuts);
    repeat("fences", 2_000, this::takeFence);
    repeat("tokens", 700, this::writeWithToken);
    repeat("locks of one key", 1_500, () -> takeLock(""));
    repeat("compares", 400, this::writeWithSeenKey);
    if (Rng.of(workload.world().seed(), "wide transactions").chance(0.25)) {
      workload.repeat(2_000 * Workload.MILLI, this::writeWide);
    }
    if (workload.reusesValues()) {
      workload.repeat(500 * Workload.MILLI, this::takeTurn);
    }
    if (Rng.of(workload.world().seed(), "overwritten locks").chance(0.25)) {
      workload.repeat(1_000 * Workload.MILLI, this::overwriteLock);
    }
    if (Rng.of(workload.world().seed(), "rival recipes").chance(0.25)) {
      workload.repeat(1_000 * Workload.MILLI, () -> takeLock(rng.pick(RIVALS) + rng.below(2)));
    }
  }

  private void repeat(String kind, long meanMillis, Runnable work) {
    if (workload.includes(kind)) {
      workload.repeat(meanMillis * Workload.MILLI, work);
    }
  }

  private void list() {
    String owner = rng.pick(Workload.OWNERS);
    list(Workload.FENCES.contains(owner) ? Workload.prefixOf(owner) : owner);
  }

  /** Reads the keys with this prefix, and remembers them. */
  void list(String prefix) {
    long sentRevision = workload.history().newest().revision();
    RangeRequest request =
        RangeRequest.newBuilder()
            .setKey(Messages.bytes(prefix))
            .setRangeEnd(Messages.endOf(prefix))
            .build();
    client.call(
        KVGrpc.getRangeMethod(),
        request,
        client.anyTokens(),
        answer -> {
          long revision = answer.getHeader().getRevision();
          List<Pair> pairs = answer.getKvsList().stream().map(Messages::pairOf).toList();
          if (revision < sentRevision
              || !pairs.equals(workload.history().at(revision).below(prefix))) {
            throw new Violation(
                Oracle.LINEARIZABILITY,
                "a list of %s, sent at revision %d, has %s at revision %d"
                    .formatted(prefix, sentRevision, pairs, revision));
          }
          seen.addAll(pairs);
          seen.subList(0, Math.max(0, seen.size() - MOST_SEEN)).clear();
        },
        _ -> {});
  }

  private void put() {
    Guard token = workload.tokenOf(rng.pick(Workload.FENCES));
    String key = workload.keyFor(token.fence());
    String value = workload.newValue();
    AtomicCalls calls = workload.history().calls();
    calls.sent(new AtomicCalls.Intent(value, List.of(key), List.of(), List.of()));
    client.call(
        KVGrpc.getPutMethod(),
        Messages.put(key, value, leaseFor(key)).getRequestPut(),
        rng.chance(0.7) ? List.of(token) : List.of(),
        answer -> calls.succeeded(value, answer.getHeader().getRevision()),
        status -> failed(value, status));
  }

  /** A transaction that only some nodes take. */
  private void writeWide() {
    String key = rng.pick(Workload.PLAIN_KEYS);
    String value = workload.newValue();
    TxnRequest txn =
        TxnRequest.newBuilder()
            .addAllCompare(Collections.nCopies(129, Messages.created(key, -1)))
            .addFailure(Messages.put(key, value, 0))
            .build();
    boolean fits = txn.getCompareCount() <= client.maxTxnOps();
    AtomicCalls calls = workload.history().calls();
    calls.sent(new AtomicCalls.Intent(value, List.of(key), List.of(), List.of()));
    client.call(
        KVGrpc.getTxnMethod(),
        txn,
        List.of(),
        answer -> {
          if (!fits) {
            throw new Violation(Oracle.OWN_SETTINGS, "a node takes more than its max-txn-ops");
          }
          calls.succeeded(value, answer.getHeader().getRevision());
        },
        status -> {
          String why = String.valueOf(status.getDescription());
          if (fits && (why.contains("max-txn-ops") || why.contains("too many operations"))) {
            throw new Violation(Oracle.OWN_SETTINGS, "a transaction that fits is refused: " + why);
          }
          failed(value, status);
        });
  }

  private void delete() {
    String owner = rng.pick(Workload.OWNERS);
    String prefix =
        rng.pick(
            List.of(workload.keyFor(owner), Workload.prefixOf(owner), "of", Workload.KEY_LOCK));
    DeleteRangeRequest request =
        DeleteRangeRequest.newBuilder()
            .setKey(Messages.bytes(prefix))
            .setRangeEnd(Messages.endOf(prefix))
            .setPrevKv(true)
            .build();
    client.call(
        KVGrpc.getDeleteRangeMethod(),
        request,
        client.anyTokens(),
        answer -> {
          long before = answer.getHeader().getRevision() - Long.signum(answer.getDeleted());
          requirePairs(
              "the deletion of " + prefix,
              answer.getPrevKvsList(),
              workload.history().at(before).below(prefix));
        },
        _ -> {});
  }

  /** Lists all keys by their last change, between two puts of one revision. */
  private void listBetweenPuts() {
    String value = workload.newValue();
    List<String> keys = Workload.PLAIN_KEYS.subList(0, 2);
    RangeRequest.Builder all =
        RangeRequest.newBuilder()
            .setKey(Messages.bytes("a"))
            .setRangeEnd(Messages.endOf(""))
            .setSortTarget(RangeRequest.SortTarget.MOD);
    TxnRequest txn =
        TxnRequest.newBuilder()
            .addSuccess(Messages.put(keys.get(0), value, 0))
            .addSuccess(RequestOp.newBuilder().setRequestRange(all))
            .addSuccess(Messages.put(keys.get(1), value, 0))
            .build();
    AtomicCalls calls = workload.history().calls();
    calls.sent(new AtomicCalls.Intent(value, keys, List.of(), List.of()));
    client.call(
        KVGrpc.getTxnMethod(),
        txn,
        client.anyTokens(),
        answer -> {
          long revision = answer.getHeader().getRevision();
          calls.succeeded(value, revision);
          TreeMap<String, Pair> between =
              new TreeMap<>(workload.history().at(revision - 1).pairs().subMap("a", "~"));
          between.put(
              keys.get(0),
              Objects.requireNonNull(workload.history().at(revision).get(keys.get(0))));
          requirePairs(
              "the list within revision " + revision,
              answer.getResponses(1).getResponseRange().getKvsList(),
              between.values().stream()
                  .sorted(Comparator.comparingLong(Pair::modRevision))
                  .toList());
        },
        status -> failed(value, status));
  }

  private static void requirePairs(String what, List<KeyValue> answered, List<Pair> expected) {
    List<Pair> pairs = answered.stream().map(Messages::pairOf).toList();
    if (!pairs.equals(expected)) {
      throw new Violation(
          Oracle.LINEARIZABILITY, "%s answers %s instead of %s".formatted(what, pairs, expected));
    }
  }

  private void takeFence() {
    String fence = rng.pick(Workload.FENCES);
    RequestOp put =
        Messages.put(
            FenceKeys.PREFIX + fence, workload.newValue(), rng.chance(0.3) ? session.lease() : 0);
    // A call that takes a fence ignores the old token of that fence, so its header names another.
    List<Guard> tokens =
        client.anyTokens().stream().filter(token -> !token.fence().equals(fence)).toList();
    if (rng.chance(0.5)) {
      putIfAbsent(put, tokens, token -> workload.granted(fence, token));
    } else {
      client.call(
          KVGrpc.getPutMethod(),
          put.getRequestPut(),
          tokens,
          answer -> workload.granted(fence, answer.getHeader().getRevision()),
          _ -> {});
    }
  }

  private void takeLock(String suffix) {
    putIfAbsent(
        Messages.put(Workload.KEY_LOCK + suffix, workload.newValue(), session.lease()),
        client.anyTokens(),
        _ -> list(Workload.KEY_LOCK));
  }

  /** Takes the lock of one key from its holder, whose create revision stays. */
  private void overwriteLock() {
    client.call(
        KVGrpc.getPutMethod(),
        Messages.put(Workload.KEY_LOCK, workload.newValue(), session.lease()).getRequestPut(),
        List.of(),
        _ -> list(Workload.KEY_LOCK),
        _ -> {});
  }

  /** Locks under the same name in every turn, unlocks soon, and writes early or late. */
  private void takeTurn() {
    String lock = Workload.KEY_LOCK;
    putIfAbsent(
        Messages.put(lock, client.user(), session.lease()),
        List.of(),
        turn -> {
          for (long meanMillis : List.of(50L, 1_000L, 3_000L)) {
            Compare evidence =
                rng.chance(0.5) ? hasValue(lock, client.user()) : Messages.created(lock, turn);
            workload.sometime(
                meanMillis * Workload.MILLI, () -> write(lock, evidence, turn, List.of()));
          }
          TxnRequest unlock =
              TxnRequest.newBuilder()
                  .addCompare(Messages.created(lock, turn))
                  .addSuccess(Messages.delete(lock))
                  .build();
          workload.sometime(
              300 * Workload.MILLI,
              () -> client.call(KVGrpc.getTxnMethod(), unlock, List.of(), _ -> {}, _ -> {}));
        });
  }

  private static Compare hasValue(String key, String value) {
    return Messages.compare(key, Compare.CompareTarget.VALUE)
        .setValue(Messages.bytes(value))
        .build();
  }

  private void putIfAbsent(RequestOp put, List<Guard> tokens, LongConsumer created) {
    String key = put.getRequestPut().getKey().toStringUtf8();
    TxnRequest txn =
        TxnRequest.newBuilder()
            .addCompare(Messages.created(key, 0))
            .addSuccess(put)
            .addFailure(Messages.get(key))
            .build();
    client.call(
        KVGrpc.getTxnMethod(),
        txn,
        tokens,
        answer -> {
          if (answer.getSucceeded()) {
            created.accept(answer.getHeader().getRevision());
          }
        },
        _ -> {});
  }

  private void writeWithToken() {
    Guard token = workload.tokenOf(rng.pick(Workload.FENCES));
    Compare isLive = Messages.modified(FenceKeys.PREFIX + token.fence(), token.token());
    write(
        token.fence(),
        isLive,
        token.token(),
        workload.includes("releases") && rng.chance(0.2) ? List.of(token) : List.of());
  }

  private void writeWithSeenKey() {
    if (seen.isEmpty()) {
      return;
    }
    Pair pair = rng.pick(seen);
    String key = pair.key();
    Compare evidence =
        switch (rng.below(6)) {
          case 0 -> hasValue(key, pair.value());
          case 1 ->
              Messages.compare(key, Compare.CompareTarget.LEASE).setLease(pair.lease()).build();
          case 2 -> Messages.modified(key, pair.modRevision());
          default -> Messages.created(key, pair.createRevision());
        };
    write(
        Workload.OWNERS.stream().filter(key::startsWith).findFirst().orElse(Workload.KEY_LOCK),
        evidence,
        pair.createRevision(),
        List.of());
  }

  /**
   * Changes one or two keys if the compare holds, and repeats that while the outcome is unknown.
   */
  private void write(String owner, Compare evidence, long turn, List<Guard> releases) {
    String value = workload.newValue();
    workload.history().ownership().madeInTurn(value, turn);
    List<String> puts = new ArrayList<>(List.of(workload.keyFor(owner)));
    List<String> deletions = new ArrayList<>();
    String second = workload.keyFor(owner);
    if (!puts.contains(second)) {
      (rng.chance(0.6) ? puts : deletions).add(second);
    }
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    puts.forEach(key -> txn.addSuccess(Messages.put(key, value, leaseFor(key))));
    deletions.forEach(key -> txn.addSuccess(Messages.delete(key)));
    if (rng.chance(0.2)) {
      TxnRequest nested = txn.build();
      txn.clear().addSuccess(RequestOp.newBuilder().setRequestTxn(nested));
    }
    txn.addCompare(evidence);
    RequestOp get = Messages.get(evidence.getKey().toStringUtf8());
    boolean getsFence = FenceKeys.isFence(evidence.getKey()) && rng.chance(0.5);
    if (getsFence) {
      txn.addSuccess(0, get).addFailure(get);
    }
    releases.forEach(token -> txn.addSuccess(Messages.delete(FenceKeys.PREFIX + token.fence())));
    AtomicCalls calls = workload.history().calls();
    calls.sent(new AtomicCalls.Intent(value, puts, deletions, releases));
    client.call(
        KVGrpc.getTxnMethod(),
        txn.build(),
        client.anyTokens(),
        answer -> {
          if (getsFence) {
            requireOneMoment(evidence, answer);
          }
          if (answer.getSucceeded()) {
            calls.succeeded(value, answer.getHeader().getRevision());
          } else {
            calls.refused(value);
          }
        },
        status -> {
          failed(value, status);
          if (!EtcdClient.isRefusal(status) && rng.chance(0.7)) {
            workload.sometime(Workload.MILLI, () -> write(owner, evidence, turn, releases));
          }
        });
  }

  /** The first answer is that of a get of the fence, which must agree with the compare. */
  private static void requireOneMoment(Compare isLive, TxnResponse answer) {
    boolean showsToken =
        answer.getResponses(0).getResponseRange().getKvsList().stream()
            .anyMatch(fence -> fence.getModRevision() == isLive.getModRevision());
    if (showsToken != answer.getSucceeded()) {
      throw new Violation(
          Oracle.ONE_STEP,
          "the compare and the get of one transaction disagree on token "
              + isLive.getModRevision());
    }
  }

  private void failed(String value, Status status) {
    if (EtcdClient.isRefusal(status)) {
      workload.history().calls().refused(value);
    }
  }

  private long leaseFor(String key) {
    return !Workload.PLAIN_KEYS.contains(key) && rng.chance(0.3) ? session.lease() : 0;
  }
}
