package dev.palisade.system.differential;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static com.google.protobuf.TextFormat.parse;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import dev.palisade.proto.etcd.DeleteRangeRequest;
import dev.palisade.proto.etcd.Event;
import dev.palisade.proto.etcd.LeaseGrantRequest;
import dev.palisade.proto.etcd.LeaseRevokeRequest;
import dev.palisade.proto.etcd.LeaseTimeToLiveRequest;
import dev.palisade.proto.etcd.RangeRequest;
import dev.palisade.proto.etcd.TxnRequest;
import dev.palisade.proto.etcd.WatchRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * Compares deletions, leases, answers and revisions that are too large for one batch or one piece.
 */
final class WideRequests {
  private static final int KEYS = 12_000;
  private static final int PUTS_AT_ONCE = 120;
  private static final long LEASE = 77;
  private static final String ALL = "key: 'wide/' range_end: 'wide0'";

  /** etcd 3.4 needs seconds for the previous values of a wide deletion, even on an idle machine. */
  private static final Duration PATIENCE_WITH_ETCD = Duration.ofMinutes(5);

  private final Endpoint etcd;
  private final Endpoint other;
  private final String padding;

  /** Both stores must be empty, and at one revision. */
  WideRequests(Endpoint etcd, Endpoint other, int valueBytes) {
    this.etcd = etcd;
    this.other = other;
    padding = "x".repeat(valueBytes);
  }

  void run() throws IOException {
    send(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(3_600).build());
    long full = fill();
    for (String shape :
        List.of(
            "",
            "sort_order: DESCEND",
            "sort_target: VALUE sort_order: ASCEND",
            "limit: 11000 min_mod_revision: " + (full - 95))) {
      send(parse(ALL + " " + shape, RangeRequest.class));
    }
    String read = "success {request_range {" + ALL + "}} ";
    send(parse(read + "success {request_txn {" + read + "}}", TxnRequest.class));
    send(LeaseTimeToLiveRequest.newBuilder().setID(LEASE).setKeys(true).build());
    watch(LeaseRevokeRequest.newBuilder().setID(LEASE).build(), false);
    send(parse(ALL + " revision: " + full, RangeRequest.class));

    send(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(3_600).build());
    fill();
    watch(
        parse(
            read
                + "success {request_delete_range {key: 'wide/100100' range_end: 'wide0' prev_kv: true}} "
                + read,
            TxnRequest.class),
        true);
    fill();
    watch(parse(ALL + " prev_kv: true", DeleteRangeRequest.class), false);
    send(parse(ALL, RangeRequest.class));
  }

  /** Writes different values; returns the revision. */
  private long fill() {
    long revision = 0;
    for (int first = 0; first < KEYS; first += PUTS_AT_ONCE) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int key = first; key < first + PUTS_AT_ONCE; key++) {
        txn.addSuccessBuilder()
            .getRequestPutBuilder()
            .setKey(copyFromUtf8("wide/" + (100_000 + key)))
            .setValue(copyFromUtf8(key * 7_919 % KEYS + padding))
            .setLease(LEASE);
      }
      revision = send(txn.build());
    }
    return revision;
  }

  private void watch(Message deletion, boolean inFragments) throws IOException {
    WatchRequest create =
        parse(
            "create_request {" + ALL + " prev_kv: true fragment: " + inFragments + "}",
            WatchRequest.class);
    try (WatchStream expected = new WatchStream(etcd, PATIENCE_WITH_ETCD);
        WatchStream actual = new WatchStream(other)) {
      expected.ask(create);
      actual.ask(create);
      long revision = send(deletion);
      List<Event> events = expected.takeEvents(0, revision);

      assertThat(expected.takeBrokenRules()).as("the stream of etcd").isEmpty();
      assertThat(events.size()).isGreaterThan(10_000);
      requireEqual(
          "the events of " + Answer.text(deletion), events, actual.takeEvents(0, revision));
      assertThat(actual.takeBrokenRules()).isEmpty();
    }
  }

  private long send(Message request) {
    Message expected = Comparison.must(etcd, request);
    requireEqual(Answer.text(request), normal(expected), normal(Comparison.must(other, request)));
    return Comparison.revision(expected);
  }

  private static Answer normal(Message response) {
    return KnownDifferences.normalize(new Answer.Response(response));
  }

  /** Shows only where the megabytes differ. */
  private static void requireEqual(String what, Object expected, Object actual) {
    if (!expected.equals(actual)) {
      int from =
          Math.max(
              0,
              Arrays.mismatch(expected.toString().toCharArray(), actual.toString().toCharArray())
                  - 200);
      throw new AssertionError(
          "%s%netcd:  %.600s%nother: %.600s"
              .formatted(
                  what, expected.toString().substring(from), actual.toString().substring(from)));
    }
  }
}
