package dev.palisade.test;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.GetResponse;
import dev.palisade.proto.kv.Guard;
import dev.palisade.proto.kv.KeyValue;
import dev.palisade.proto.kv.TxnOperation;
import dev.palisade.proto.kv.TxnPut;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds answers that a linearizable store with fences never gives. The store numbers its changes,
 * so the answers themselves say in which order the calls took effect; no search is needed.
 *
 * <p>What must hold:
 *
 * <ol>
 *   <li>a call that begins after another one has ended has a revision that is not lower, and a
 *       higher one if it writes;
 *   <li>no two writes have the same revision;
 *   <li>a read shows the newest version of a key up to its revision, with the value that was
 *       written;
 *   <li>no write was accepted with a token after a newer one was granted.
 * </ol>
 */
final class Anomalies {
  private static final int MOST = 5;

  /**
   * A version of a key that a client wrote; the value is null if it deleted the key.
   *
   * @param keptValue it has the value of the version before, which another client may have written
   */
  private record Version(@Nullable ByteString value, boolean leased, boolean keptValue) {
    Version(@Nullable ByteString value, boolean leased) {
      this(value, leased, false);
    }
  }

  private final List<ObservedCall> calls;
  private final boolean alone;
  private final List<String> found = new ArrayList<>();
  private final Map<ByteString, TreeMap<Long, Version>> versions = new HashMap<>();

  /** The revisions that deleted several keys. */
  private final TreeSet<Long> deletes = new TreeSet<>();

  private Anomalies(List<ObservedCall> calls, boolean alone) {
    this.calls = calls.stream().filter(call -> call.revision() > 0).toList();
    this.alone = alone;
  }

  /**
   * Looks for anomalies.
   *
   * @param alone whether no other client wrote during these calls
   * @return at most five, as sentences
   */
  static List<String> in(List<ObservedCall> calls, boolean alone) {
    Anomalies anomalies = new Anomalies(calls, alone);
    anomalies.checkRealTime();
    anomalies.collectVersions();
    anomalies.checkReads();
    anomalies.checkTokens();
    return anomalies.found.stream().limit(MOST).toList();
  }

  private void report(String what) {
    found.add("the store gave a wrong answer: " + what);
  }

  private void checkRealTime() {
    List<ObservedCall> byEnd = new ArrayList<>(calls);
    byEnd.sort(Comparator.comparingLong(ObservedCall::ended));
    List<ObservedCall> byBegin = new ArrayList<>(calls);
    byBegin.sort(Comparator.comparingLong(ObservedCall::began));
    int ended = 0;
    ObservedCall newest = null;
    for (ObservedCall call : byBegin) {
      while (ended < byEnd.size() && byEnd.get(ended).ended() < call.began()) {
        ObservedCall before = byEnd.get(ended++);
        newest = newest == null || before.revision() > newest.revision() ? before : newest;
      }
      if (newest != null && call.revision() < newest.revision() + (call.writes() ? 1 : 0)) {
        report(
            "%s has revision %d, although %s had returned %d before it began"
                .formatted(call, call.revision(), newest, newest.revision()));
      }
    }
  }

  private void collectVersions() {
    Map<Long, ObservedCall> writers = new HashMap<>();
    for (ObservedCall call : calls) {
      if (!call.writes()) {
        continue;
      }
      ObservedCall other = writers.putIfAbsent(call.revision(), call);
      if (other != null) {
        report("%s and %s both have revision %d".formatted(other, call, call.revision()));
      }
      switch (call.request().getRequestCase()) {
        case PUT ->
            note(
                call.revision(),
                call.request().getPut().getKey(),
                new Version(
                    call.request().getPut().getValue(), call.request().getPut().getLease() != 0));
        case DELETE ->
            noteDelete(
                call.revision(),
                call.request().getDelete().getKey(),
                call.request().getDelete().getRangeEnd());
        case TXN -> noteTransaction(call);
        default -> {
          // A grant has no key.
        }
      }
    }
  }

  /** A step on a fence takes a further revision, so each write says its own. */
  private void noteTransaction(ObservedCall call) {
    for (ObservedCall.Step step : call.steps()) {
      TxnOperation each = step.operation();
      if (each.hasPut()) {
        TxnPut put = each.getPut();
        boolean leased = put.getLease() != 0 || put.getKeepLease();
        note(
            step.result().getPut().getRevision(),
            put.getKey(),
            new Version(put.getValue(), leased, put.getKeepValue()));
      } else if (step.result().getDelete().getDeleted() > 0) {
        noteDelete(
            step.result().getDelete().getRevision(),
            each.getDelete().getKey(),
            each.getDelete().getRangeEnd());
      }
    }
  }

  private void note(long revision, ByteString key, Version version) {
    versions.computeIfAbsent(key, any -> new TreeMap<>()).put(revision, version);
  }

  private void noteDelete(long revision, ByteString key, ByteString end) {
    if (end.isEmpty()) {
      note(revision, key, new Version(null, false));
    } else {
      deletes.add(revision);
    }
  }

  private void checkReads() {
    for (ObservedCall call : calls) {
      if (call.request().hasGet()) {
        GetResponse got = call.answer().getGet();
        if (got.hasKv()) {
          checkFound(call, got.getKv(), true);
        } else if (alone) {
          checkAbsent(call, call.request().getGet().getKey());
        }
      } else if (call.request().hasRange()) {
        boolean values = !call.request().getRange().getKeysOnly();
        call.answer().getRange().getKvsList().forEach(pair -> checkFound(call, pair, values));
      }
    }
  }

  private void checkFound(ObservedCall call, KeyValue pair, boolean hasValue) {
    Map.Entry<Long, Version> newest = newest(pair.getKey(), call.revision());
    if (newest == null || newest.getKey() < pair.getModRevision()) {
      return; // Another client wrote the version that was read.
    }
    String key = pair.getKey().toStringUtf8();
    if (newest.getKey() > pair.getModRevision()) {
      report(
          "%s at revision %d shows version %d of '%s', which version %d had replaced"
              .formatted(call, call.revision(), pair.getModRevision(), key, newest.getKey()));
    } else if (hasValue
        && !newest.getValue().keptValue()
        && !pair.getValue().equals(newest.getValue().value())) {
      report(
          "%s shows '%s' as version %d of '%s', but another value was written"
              .formatted(call, pair.getValue().toStringUtf8(), pair.getModRevision(), key));
    }
  }

  private void checkAbsent(ObservedCall call, ByteString key) {
    Map.Entry<Long, Version> newest = newest(key, call.revision());
    if (newest == null || newest.getValue().value() == null || newest.getValue().leased()) {
      return;
    }
    if (deletes.subSet(newest.getKey(), true, call.revision(), true).isEmpty()) {
      report(
          "%s at revision %d finds nothing, although revision %d wrote the key"
              .formatted(call, call.revision(), newest.getKey()));
    }
  }

  private Map.@Nullable Entry<Long, Version> newest(ByteString key, long atRevision) {
    TreeMap<Long, Version> written = versions.get(key);
    return written == null ? null : written.floorEntry(atRevision);
  }

  private void checkTokens() {
    Map<String, TreeMap<Long, ObservedCall>> grants = new HashMap<>();
    for (ObservedCall call : calls) {
      if (call.request().hasGrant()) {
        grants
            .computeIfAbsent(call.request().getGrant().getFence(), any -> new TreeMap<>())
            .put(call.revision(), call);
      }
    }
    for (ObservedCall call : calls) {
      for (Guard guard : guards(call)) {
        TreeMap<Long, ObservedCall> granted = grants.get(guard.getFence());
        Long next = granted == null ? null : granted.higherKey(guard.getToken());
        if (next != null && next < call.revision() && call.writes()) {
          report(
              ("%s was accepted at revision %d with token %d of fence '%s', although token %d had"
                      + " been granted")
                  .formatted(call, call.revision(), guard.getToken(), guard.getFence(), next));
        }
      }
    }
  }

  private static List<Guard> guards(ObservedCall call) {
    return switch (call.request().getRequestCase()) {
      case PUT -> call.request().getPut().getGuardsList();
      case DELETE -> call.request().getDelete().getGuardsList();
      case TXN -> call.request().getTxn().getGuardsList();
      default -> List.of();
    };
  }
}
