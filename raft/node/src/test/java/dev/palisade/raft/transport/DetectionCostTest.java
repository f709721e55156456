package dev.palisade.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.proto.raft.PeerFrame;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.DetectorSettings;
import dev.palisade.raft.detect.Detectors;
import dev.palisade.raft.detect.Moment;
import dev.palisade.raft.detect.Sample;
import dev.palisade.raft.detect.Sample.Work;
import dev.palisade.raft.detect.SwimMessage;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts the frames of detectors that exchange them for twenty simulated seconds. */
@Tag("long")
class DetectionCostTest {
  private static final Sample IDLE =
      new Sample(false, Work.NONE, Work.NONE, Work.NONE, 0, new TreeMap<>());

  /** Of the node that sends the most. */
  private record Sent(long frames, long bytes) {}

  @Test
  void withSixtyFourMembersANodeSendsAtMostTwiceAsMuchAsWithSeven() {
    Sent few = sentAmong(7);
    Sent many = sentAmong(64);

    assertThat(many.frames()).isLessThanOrEqualTo(2 * few.frames());
    assertThat(many.bytes()).isLessThanOrEqualTo(2 * few.bytes());
  }

  private static Sent sentAmong(int size) {
    List<NodeId> members = IntStream.rangeClosed(1, size).mapToObj(NodeId::new).toList();
    List<Detectors> all =
        members.stream()
            .map(id -> new Detectors(id, DetectorSettings.DEFAULT, id.value()))
            .toList();
    long[] frames = new long[size];
    long[] bytes = new long[size];
    for (long tick = 1; tick <= 200; tick++) {
      Moment now = new Moment(tick * Detectors.TICK_NANOS, 100 * tick);
      for (int i = 0; i < size; i++) {
        all.get(i).wakeUp(now.nanos());
        for (var out : all.get(i).tick(now, IDLE, members, members.subList(0, 7)).beats()) {
          PeerFrame frame = BeatCodec.encode(out.beat());
          frames[i]++;
          bytes[i] += frame.getSerializedSize();
          all.get(out.to().value() - 1)
              .received(members.get(i), BeatCodec.decode(frame.getBeat()), now);
        }
      }
    }
    assertThat(all.getFirst().health().reach())
        .hasSize(size - 1)
        .allMatch(each -> each.state() == SwimMessage.State.ALIVE);
    return new Sent(
        Arrays.stream(frames).max().orElseThrow(), Arrays.stream(bytes).max().orElseThrow());
  }
}
