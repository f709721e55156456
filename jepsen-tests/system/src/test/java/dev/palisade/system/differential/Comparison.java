package dev.palisade.system.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import dev.palisade.proto.etcd.CompactionRequest;
import dev.palisade.proto.etcd.DeleteRangeRequest;
import dev.palisade.proto.etcd.LeaseGrantRequest;
import dev.palisade.proto.etcd.LeaseGrantResponse;
import dev.palisade.proto.etcd.LeaseLeasesRequest;
import dev.palisade.proto.etcd.LeaseLeasesResponse;
import dev.palisade.proto.etcd.LeaseRevokeRequest;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.ResponseHeader;
import java.util.SplittableRandom;

/**
 * Sends the same requests to etcd and to another store, one at a time. Each seed first deletes all
 * keys and leases of both, so that it does not depend on the seeds before it.
 */
final class Comparison {
  private static final RangeRequest EVERYTHING =
      RangeRequest.newBuilder().setKey(Requests.ZERO).setRangeEnd(Requests.ZERO).build();
  private static final PutRequest TOUCH = PutRequest.newBuilder().setKey(Requests.ZERO).build();
  private static final int WATCH_STEP_ONE_IN = 15;
  private static final int MOST_REVISIONS_APART = 10_000;

  private final Endpoint etcd;
  private final Endpoint other;
  private final Differences differences = new Differences();

  Comparison(Endpoint etcd, Endpoint other) {
    this.etcd = etcd;
    this.other = other;
  }

  Differences differences() {
    return differences;
  }

  /** Runs a seed. It ends early once the stores hold different data, or their watches differ. */
  void run(long seed, int count) {
    SplittableRandom rng = new SplittableRandom(seed);
    differences.at(seed, 0);
    try (EtcdHistory history = new EtcdHistory(etcd, reset());
        Watches watches = new Watches(etcd, other, history, differences)) {
      if (history.revision() > 1) {
        send(TOUCH, history);
        send(CompactionRequest.newBuilder().setRevision(history.revision()).build(), history);
      }
      Requests requests = new Requests(rng, history);
      for (int number = 1; number <= count; number++) {
        differences.at(seed, number);
        if (rng.nextInt(WATCH_STEP_ONE_IN) == 0) {
          int before = differences.count();
          watches.step(rng, requests);
          if (differences.count() > before) {
            return; // The streams may be out of step, and each further reply would be awaited.
          }
          continue;
        }
        Message request = requests.next();
        if (request instanceof CompactionRequest compaction) {
          watches.settleBefore(compaction.getRevision());
        }
        if (!send(request, history) && !holdTheSame()) {
          return;
        }
      }
      watches.compareEvents();
      send(EVERYTHING, history);
    }
  }

  /** Returns whether the answers agree. */
  private boolean send(Message request, EtcdHistory history) {
    Answer expected = call(etcd, request);
    if (expected instanceof Answer.Response(Message response)) {
      history.advanceTo(revision(response));
      if (request instanceof CompactionRequest compaction) {
        history.compactedAt(compaction.getRevision());
      }
    }
    return differences.compare(request, expected, call(other, request));
  }

  /** Each store chooses other ids, so such a lease is revoked at once, and its id is hidden. */
  private static Answer call(Endpoint store, Message request) {
    Answer answer = store.call(request);
    if (request instanceof LeaseGrantRequest grant
        && grant.getID() == 0
        && answer instanceof Answer.Response(LeaseGrantResponse granted)) {
      must(store, LeaseRevokeRequest.newBuilder().setID(granted.getID()).build());
      return new Answer.Response(granted.toBuilder().setID(Long.signum(granted.getID())).build());
    }
    return answer;
  }

  private boolean holdTheSame() {
    return KnownDifferences.normalize(etcd.call(EVERYTHING))
        .equals(KnownDifferences.normalize(other.call(EVERYTHING)));
  }

  /** Empties both stores, and brings them to one revision, which it returns. */
  long reset() {
    long ofEtcd = empty(etcd);
    long ofOther = empty(other);
    if (ofEtcd == ofOther) {
      return ofEtcd;
    }
    assertThat(Math.abs(ofEtcd - ofOther)).as("revisions apart").isLessThan(MOST_REVISIONS_APART);
    for (long next = Math.min(ofEtcd, ofOther); next <= Math.max(ofEtcd, ofOther); next++) {
      must(ofEtcd < ofOther ? etcd : other, TOUCH);
    }
    must(ofEtcd < ofOther ? other : etcd, TOUCH);
    long revision = empty(etcd);
    assertThat(empty(other)).as("the revision after as many writes").isEqualTo(revision);
    return revision;
  }

  private static long empty(Endpoint store) {
    var leases = (LeaseLeasesResponse) must(store, LeaseLeasesRequest.getDefaultInstance());
    leases
        .getLeasesList()
        .forEach(
            lease -> must(store, LeaseRevokeRequest.newBuilder().setID(lease.getID()).build()));
    DeleteRangeRequest all =
        DeleteRangeRequest.newBuilder().setKey(Requests.ZERO).setRangeEnd(Requests.ZERO).build();
    return revision(must(store, all));
  }

  static Message must(Endpoint store, Message request) {
    Answer answer = store.call(request);
    if (answer instanceof Answer.Response(Message response)) {
      return response;
    }
    throw new AssertionError(Answer.text(request) + " failed: " + answer);
  }

  static long revision(Message response) {
    Object header = response.getField(response.getDescriptorForType().findFieldByName("header"));
    return ((ResponseHeader) header).getRevision();
  }
}
