package dev.palisade.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.proto.raft.HealthReport;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.Beat;
import dev.palisade.raft.detect.LinkErrors;
import dev.palisade.raft.detect.Report;
import dev.palisade.raft.detect.SwimMessage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class BeatCodecTest {
  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);

  @Test
  void aBeatArrivesAsItWasSent() {
    Report.Duration disk = new Report.Duration(812, 700);
    Report.Link link =
        new Report.Link(
            N2,
            1.25,
            90,
            20,
            60,
            410,
            new Report.Clock(-12, 1, -430),
            new Report.Requests(disk, 1_700, new LinkErrors(4, LinkErrors.Cause.TLS)));
    Report report =
        new Report(
            N1,
            77,
            new Report.Vitals(
                true,
                disk,
                Report.Duration.NONE,
                disk,
                31,
                new Report.Queue(90, 2),
                3,
                4_100,
                Report.Standing.LEAVING),
            List.of(link));
    Beat beat =
        new Beat(
            -5,
            1_000,
            -123_456_789,
            1_700_000_000_000L,
            new Beat.Echo(9, -1, 2, 3, 4),
            new TreeMap<>(Map.of(N1, 77L, N2, 5L)),
            List.of(report),
            List.of(
                new SwimMessage.Ping(
                    1, List.of(new SwimMessage.Update(N1, SwimMessage.State.DEAD, 3, N2))),
                new SwimMessage.PingFor(2, N2, List.of()),
                new SwimMessage.Answer(3, List.of()),
                new SwimMessage.Refusal(4, List.of())));
    assertThat(BeatCodec.decode(BeatCodec.encode(beat).getBeat())).isEqualTo(beat);
    Beat first = new Beat(1, 1, 1, 1, null, new TreeMap<>(), List.of(), List.of());
    assertThat(BeatCodec.decode(BeatCodec.encode(first).getBeat())).isEqualTo(first);
  }

  @Test
  void kindsStatesAndCausesOfALaterProgramDoNotSpoilABeat() {
    dev.palisade.proto.raft.Beat.Builder wire = dev.palisade.proto.raft.Beat.newBuilder();
    wire.addProbesBuilder().setKind(4);
    wire.addProbesBuilder().setKind(2).setNumber(7).addUpdatesBuilder().setState(3);
    wire.addReportsBuilder().setObserver(1).addLinksBuilder().setPeer(2).setErrors(1);
    Beat known = BeatCodec.decode(wire.build());
    wire.getReportsBuilder(0).getLinksBuilder(0).setErrorCause(4);

    assertThat(known.probes()).containsExactly(new SwimMessage.Answer(7, List.of()));
    assertThat(BeatCodec.decode(wire.build())).isEqualTo(known);
  }

  @Test
  void aBeatWithTooManyReportsOrImpossibleNodesIsRefused() {
    dev.palisade.proto.raft.Beat.Builder wire = dev.palisade.proto.raft.Beat.newBuilder();
    wire.addReports(HealthReport.newBuilder().setObserver(0));
    assertThatThrownBy(() -> BeatCodec.decode(wire.build()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("node id must be positive");
    for (int i = 0; i < Beat.MOST_REPORTS; i++) {
      wire.addReports(HealthReport.newBuilder().setObserver(1));
    }
    assertThatThrownBy(() -> BeatCodec.decode(wire.build()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("a beat with 17 reports");
  }
}
