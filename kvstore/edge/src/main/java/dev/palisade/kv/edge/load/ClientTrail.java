package dev.palisade.kv.edge.load;

import com.google.protobuf.ByteString;
import dev.palisade.kv.edge.wire.WireOutcomes;
import dev.palisade.proto.kv.ClientName;
import dev.palisade.proto.kv.ClientsResponse;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.FencedDetail;
import dev.palisade.proto.kv.GrantLeaseResponse;
import dev.palisade.proto.kv.RefusedWrite.Reason;
import dev.palisade.proto.kv.ResultOrBuilder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Remembers which client last renewed each lease, and whose writes were last refused. The state
 * knows neither, since an address is no part of a command. The oldest notes make room. Thread-safe.
 */
public final class ClientTrail {
  private static final int MOST_LEASES = 4_096;
  private static final int MOST_REFUSALS = 128;

  private record Note(ClientName caller, ByteString key, long atNanos) {
    long ageMillis(long nowNanos) {
      return Math.max(0, nowNanos - atNanos) / 1_000_000;
    }
  }

  private final LinkedHashMap<Long, Note> leases = new LinkedHashMap<>();
  private final TreeMap<Reason, LinkedHashMap<ByteString, Note>> refusals = new TreeMap<>();

  /** A call has this result. */
  public void ended(
      CallSubject call, ResultOrBuilder result, Supplier<ClientName> caller, long nowNanos) {
    CallSubject.Guard guard = call.guard();
    if (WireOutcomes.grantedLease(result) instanceof GrantLeaseResponse granted) {
      renewed(List.of(granted.getLease()), caller.get(), nowNanos);
    } else if (result.hasRenewLeases()) {
      renewed(
          without(call.renewed(), result.getRenewLeases().getEndedList()), caller.get(), nowNanos);
    } else if (guard != null && result.hasTxn() && !result.getTxn().getSucceeded()) {
      Reason reason = guard.isFence() ? Reason.TOKEN_NOT_LIVE : Reason.COMPARE_FAILED;
      refused(reason, guard.name(), call.key(), caller.get(), nowNanos);
    } else if (result.hasError()) {
      Error error = result.getError();
      if (error.hasUnguarded()) {
        refused(
            Reason.NO_TOKEN,
            error.getUnguarded().getPrefix(),
            error.getUnguarded().getKey(),
            caller.get(),
            nowNanos);
      } else if (error.hasFenced()
          && error.getFenced().getReason() != FencedDetail.Reason.HELD
          && mayWriteKeys(call)) {
        refused(
            Reason.TOKEN_NOT_LIVE,
            error.getFenced().getState().getFenceBytes(),
            call.key(),
            caller.get(),
            nowNanos);
      }
    }
  }

  /** The clients of these leases, and all refusals. */
  public synchronized ClientsResponse report(List<Long> ofLeases, long nowNanos) {
    ClientsResponse.Builder report = ClientsResponse.newBuilder();
    for (long lease : new TreeSet<>(ofLeases)) {
      Note note = leases.get(lease);
      if (note != null) {
        report
            .addLeasesBuilder()
            .setLease(lease)
            .setCaller(note.caller())
            .setAgeMillis(note.ageMillis(nowNanos));
      }
    }
    refusals.forEach(
        (reason, notes) ->
            notes.forEach(
                (by, note) ->
                    report
                        .addRefusalsBuilder()
                        .setReason(reason)
                        .setBy(by)
                        .setKey(note.key())
                        .setCaller(note.caller())
                        .setAgeMillis(note.ageMillis(nowNanos))));
    return report.build();
  }

  private static List<Long> without(List<Long> leases, List<Long> ended) {
    if (ended.isEmpty()) {
      return leases;
    }
    TreeSet<Long> gone = new TreeSet<>(ended);
    return leases.stream().filter(lease -> !gone.contains(lease)).toList();
  }

  private static boolean mayWriteKeys(CallSubject call) {
    return switch (call.kind()) {
      case PUT, DELETE, TXN -> true;
      default -> false;
    };
  }

  private synchronized void renewed(List<Long> ids, ClientName caller, long nowNanos) {
    Note note = new Note(caller, ByteString.EMPTY, nowNanos);
    ids.forEach(lease -> keep(leases, lease, note, MOST_LEASES));
  }

  private synchronized void refused(
      Reason reason, ByteString by, ByteString key, ClientName caller, long nowNanos) {
    keep(
        refusals.computeIfAbsent(reason, _ -> new LinkedHashMap<>()),
        CallSubject.shortened(by),
        new Note(caller, CallSubject.shortened(key), nowNanos),
        MOST_REFUSALS);
  }

  private static <K, V> void keep(LinkedHashMap<K, V> notes, K key, V note, int most) {
    notes.putLast(key, note);
    if (notes.size() > most) {
      notes.pollFirstEntry();
    }
  }
}
