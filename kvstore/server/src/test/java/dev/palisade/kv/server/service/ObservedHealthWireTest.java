package dev.palisade.kv.server.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import dev.palisade.proto.kv.ObservedHealth;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.Health;
import dev.palisade.raft.detect.LinkErrors;
import dev.palisade.raft.detect.Reach;
import dev.palisade.raft.detect.Report;
import dev.palisade.raft.detect.SwimMessage;
import dev.palisade.raft.detect.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;

class ObservedHealthWireTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId PEER = new NodeId(2);

  @Test
  void everyObservationHasItsFieldDirectionAndUnit() throws Exception {
    Report.Vitals vitals =
        new Report.Vitals(
            true,
            new Report.Duration(10, 11),
            new Report.Duration(12, 13),
            new Report.Duration(14, 15),
            16,
            new Report.Queue(17, 2),
            0,
            18);
    Report.Requests requests =
        new Report.Requests(
            new Report.Duration(28, 0), 0, new LinkErrors(29, LinkErrors.Cause.DNS));
    Report.Link link =
        new Report.Link(PEER, 20, 21, 22, 23, 24, new Report.Clock(25, 26, 27), requests);
    Health health =
        new Health(
            SELF,
            List.of(new Report(SELF, 1, vitals, List.of(link))),
            List.of(new Verdict(Verdict.Kind.LINK, PEER, SELF, "loss", List.of(SELF), 1_000_000)),
            List.of(new Reach(PEER, SwimMessage.State.ALIVE, new NodeId(3))),
            600_000_000);
    String expected =
        """
        nodes {
          node: 1 disk_micros: 10 usual_disk_micros: 11 apply_micros: 12 usual_apply_micros: 13
          commit_micros: 14 usual_commit_micros: 15 late_permille: 16
          queue_entries: 17 queue_growing: true
        }
        links {
          from: 2 to: 1 phi: 20 silent_millis: 21 lost_permille: 22 late_permille: 23
          round_trip_micros: 24 clock_offset_millis: 25 clock_error_millis: 26 clock_drift_ppm: 27
          replication_micros: 28 errors: 29
        }
        failures {
          kind: "link" node: 2 to: 1 observers: 1 age_millis: 4
          sentence: "n2 has a bad link to n1: loss; check the network between them"
        }
        probed { node: 2 state: "alive" through: 3 }
        election_timeout_millis: 600
        processor_wait_micros: 18
        """;

    assertThat(ObservedHealthWire.of(health, 5_000_000))
        .isEqualTo(TextFormat.parse(expected, ObservedHealth.class));
  }
}
