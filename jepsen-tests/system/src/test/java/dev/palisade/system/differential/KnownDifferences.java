package dev.palisade.system.differential;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.palisade.proto.etcd.CompactionRequest;
import dev.palisade.proto.etcd.Event;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.proto.etcd.LeaseLeasesResponse;
import dev.palisade.proto.etcd.LeaseStatus;
import dev.palisade.proto.etcd.LeaseTimeToLiveResponse;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.RequestOp;
import dev.palisade.proto.etcd.ResponseHeader;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.WatchCreateRequest;
import io.grpc.Status;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * All that the comparison leaves out: what differs between two servers of etcd as well, the bugs of
 * etcd 3.4.23, what its versions disagree on, and the limits that docs/etcd/differences.md states.
 */
final class KnownDifferences {
  /** Unspecified: the order of pairs that sort as equal. Up to this many, etcd keeps key order. */
  static final int MOST_KEYS = 12;

  /** A lease is at most this old when a seed asks for its remaining time. */
  private static final long OLDEST_LEASE_SECONDS = 1_800;

  private KnownDifferences() {}

  /** Removes what differs between two servers of etcd as well. */
  static Answer normalize(Answer answer) {
    if (!(answer instanceof Answer.Response(Message response))) {
      return answer;
    }
    Message.Builder builder = response.toBuilder();
    FieldDescriptor field = response.getDescriptorForType().findFieldByName("header");
    if (response.hasField(field)) {
      builder.setField(field, withoutIdentity((ResponseHeader) response.getField(field)));
    }
    if (builder instanceof LeaseTimeToLiveResponse.Builder lease) {
      List<ByteString> keys =
          lease.getKeysList().stream()
              .sorted(ByteString.unsignedLexicographicalComparator())
              .toList();
      lease.clearKeys().addAllKeys(keys);
      long age = lease.getGrantedTTL() - lease.getTTL();
      if (lease.getTTL() > 0 && age >= 0 && age <= OLDEST_LEASE_SECONDS) {
        lease.setTTL(lease.getGrantedTTL());
      }
    } else if (builder instanceof LeaseLeasesResponse.Builder list) {
      List<LeaseStatus> leases =
          list.getLeasesList().stream()
              .sorted(Comparator.comparingLong(LeaseStatus::getID))
              .toList();
      list.clearLeases().addAllLeases(leases);
    }
    return new Answer.Response(builder.build());
  }

  /**
   * Limit: if a transaction puts a key and then deletes it, the previous value of the deletion is
   * that put. In etcd it is the value before the transaction.
   */
  static Event normalize(Event event, EtcdHistory history) {
    KeyValue pair = event.getKv();
    boolean followsAPut =
        event.getType() == Event.EventType.DELETE
            && history.events().stream()
                .filter(other -> other.getType() == Event.EventType.PUT)
                .map(Event::getKv)
                .anyMatch(
                    put ->
                        put.getModRevision() == pair.getModRevision()
                            && put.getKey().equals(pair.getKey()));
    return followsAPut ? event.toBuilder().clearPrevKv().build() : event;
  }

  /** Keeps the revision, and whether the other fields are set. */
  private static ResponseHeader withoutIdentity(ResponseHeader header) {
    return header.toBuilder()
        .setClusterId(header.getClusterId() == 0 ? 0 : 1)
        .setMemberId(header.getMemberId() == 0 ? 0 : 1)
        .setRaftTerm(header.getRaftTerm() == 0 ? 0 : 1)
        .build();
  }

  /** Whether a request is never sent. */
  static boolean avoids(Message request, EtcdHistory history) {
    return switch (request) {
      case RangeRequest range -> limitsBeforeSorting(range);
      case CompactionRequest compaction -> compactsNothing(compaction, history);
      case WatchCreateRequest watch -> startsBelowZero(watch);
      case TxnRequest txn -> {
        List<RequestOp> all = operations(txn).toList();
        yield mayStopEtcd(all)
            || all.stream()
                .map(RequestOp::getRequestRange)
                .anyMatch(KnownDifferences::limitsBeforeSorting);
      }
      default -> false;
    };
  }

  private static Stream<RequestOp> operations(TxnRequest txn) {
    return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
        .flatMap(each -> each.hasRequestTxn() ? operations(each.getRequestTxn()) : Stream.of(each));
  }

  /** Limit: Palisade does not remember a compaction at revision 0 or 1, which removes nothing. */
  private static boolean compactsNothing(CompactionRequest compaction, EtcdHistory history) {
    return history.compacted() == 0
        && compaction.getRevision() >= 0
        && compaction.getRevision() <= 1;
  }

  /** Bug, fixed later: with a sort target but no order, etcd sorts only the first keys. */
  private static boolean limitsBeforeSorting(RangeRequest range) {
    return range.getLimit() > 0
        && range.getSortOrder() == RangeRequest.SortOrder.NONE
        && range.getSortTarget() != RangeRequest.SortTarget.KEY;
  }

  /** Bug, fixed later: etcd creates a watch from a negative revision instead of refusing it. */
  private static boolean startsBelowZero(WatchCreateRequest watch) {
    return watch.getStartRevision() < 0;
  }

  /**
   * Bug: etcd overlooks that a deletion without an end overlaps a put. If the put keeps the value
   * or the lease of the deleted key, the server panics.
   */
  private static boolean mayStopEtcd(List<RequestOp> all) {
    Stream<PutRequest> puts = all.stream().map(RequestOp::getRequestPut);
    return puts.anyMatch(put -> put.getIgnoreValue() || put.getIgnoreLease())
        && all.stream()
            .anyMatch(op -> op.getRequestDeleteRange().getRangeEnd().equals(Requests.ZERO));
  }

  /**
   * Bug, fixed later: a watch from the compacted revision misses the deletions of that revision.
   */
  static boolean mayBeLost(Event event, long compacted) {
    return event.getType() == Event.EventType.DELETE && event.getKv().getModRevision() == compacted;
  }

  /** A newer gateway answers a failed precondition with 400 instead of 412. */
  static int httpStatusOf(int status, JsonNode body) {
    return status == 400 && body.path("code").asInt(0) == Status.Code.FAILED_PRECONDITION.value()
        ? 412
        : status;
  }

  /** A newer gateway no longer repeats the message of an error in the field {@code error}. */
  static JsonNode errorOf(JsonNode body) {
    return body.path(body.has("error") ? "error" : "message");
  }
}
