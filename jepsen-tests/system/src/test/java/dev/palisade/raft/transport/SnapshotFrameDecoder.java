package dev.palisade.raft.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.palisade.fuzz.Decoder;
import dev.palisade.proto.raft.SnapshotFrame;
import dev.palisade.raft.replica.spi.SnapshotMessage;
import dev.palisade.raft.replica.spi.SnapshotStore.Part;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/** Decodes questions and answers about snapshots. One that was encoded no longer changes. */
public final class SnapshotFrameDecoder implements Decoder {
  @Override
  public boolean accepts(byte[] input) {
    SnapshotMessage message;
    try {
      message = SnapshotCodec.decode(SnapshotFrame.parseFrom(input));
    } catch (InvalidProtocolBufferException | IllegalArgumentException refused) {
      return false;
    }
    SnapshotMessage again = SnapshotCodec.decode(SnapshotCodec.encode(message).build());
    Decoder.check(again.equals(message), message + " is decoded as " + again);
    return true;
  }

  @Override
  public List<byte[]> examples() {
    ByteBuffer content = ByteBuffer.wrap(new byte[] {1, 2, 3});
    return Stream.of(
            new SnapshotMessage.AskParts("7-3"),
            new SnapshotMessage.AskBytes("7-3", "000012.sst", 4_096, 65_536),
            new SnapshotMessage.Parts("7-3", List.of(new Part("000012.sst", 9_000, 77))),
            new SnapshotMessage.Bytes("7-3", "000012.sst", 4_096, 99, content),
            new SnapshotMessage.Gone("7-3"))
        .map(message -> SnapshotCodec.encode(message).build().toByteArray())
        .toList();
  }
}
