package dev.palisade.raft.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.palisade.fuzz.Decoder;
import dev.palisade.proto.raft.PeerFrame;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.Beat;
import dev.palisade.raft.detect.DetectorSettings;
import dev.palisade.raft.detect.Detectors;
import dev.palisade.raft.detect.Moment;
import dev.palisade.raft.detect.Sample;
import dev.palisade.raft.detect.Sample.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Decodes the beat of a peer, and passes it to detectors. Whatever a peer claims, they continue,
 * and what they then send is a valid beat.
 */
public final class BeatDecoder implements Decoder {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId PEER = new NodeId(2);
  private static final List<NodeId> MEMBERS = List.of(SELF, PEER, new NodeId(3));
  private static final Sample SAMPLE =
      new Sample(true, new Work(9, 9, 9_000_000, 0), Work.NONE, Work.NONE, 0, new TreeMap<>());
  private static final int TICKS_BEFORE = 4;
  private static final int TICKS_AFTER = 12;

  @Override
  public boolean accepts(byte[] input) {
    Beat beat;
    try {
      beat = BeatCodec.decode(PeerFrame.parseFrom(input).getBeat());
    } catch (InvalidProtocolBufferException | IllegalArgumentException refused) {
      return false;
    }
    requireSameAgain(beat);
    Detectors detectors = new Detectors(SELF, DetectorSettings.DEFAULT, 5);
    for (int tick = 0; tick < TICKS_BEFORE; tick++) {
      tick(detectors, tick);
    }
    detectors.received(PEER, beat, at(TICKS_BEFORE));
    for (int tick = TICKS_BEFORE; tick < TICKS_BEFORE + TICKS_AFTER; tick++) {
      tick(detectors, tick).forEach(BeatDecoder::requireSameAgain);
    }
    return true;
  }

  private static void requireSameAgain(Beat beat) {
    Beat again = BeatCodec.decode(BeatCodec.encode(beat).getBeat());
    Decoder.check(again.equals(beat), beat + " is decoded as " + again);
  }

  private static List<Beat> tick(Detectors detectors, int number) {
    Moment now = at(number);
    detectors.wakeUp(now.nanos());
    var unused = detectors.agreedOriginMillis(now);
    return detectors.tick(now, SAMPLE, MEMBERS, MEMBERS).beats().stream()
        .map(Detectors.Outgoing::beat)
        .toList();
  }

  private static Moment at(int tick) {
    long nanos = tick * Detectors.TICK_NANOS;
    return new Moment(nanos, 1_700_000_000_000L + nanos / 1_000_000);
  }

  /** What the detectors of a peer send after some time. */
  @Override
  public List<byte[]> examples() {
    Detectors peer = new Detectors(PEER, DetectorSettings.DEFAULT, 6);
    List<Beat> beats = new ArrayList<>(tick(peer, 0));
    Beat greeting = new Beat(5, 1, 0, 0, null, new TreeMap<>(), List.of(), List.of());
    for (int tick = 1; tick < TICKS_AFTER; tick++) {
      peer.received(SELF, greeting, at(tick));
      beats.addAll(tick(peer, tick));
    }
    return List.of(beats.getFirst(), beats.getLast()).stream()
        .map(beat -> BeatCodec.encode(beat).toByteArray())
        .toList();
  }
}
