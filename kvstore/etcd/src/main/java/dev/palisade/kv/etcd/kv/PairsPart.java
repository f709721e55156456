package dev.palisade.kv.etcd.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import dev.palisade.kv.edge.wire.WireValues;
import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.keys.DeferredPairs;
import dev.palisade.proto.etcd.KeyValue;
import dev.palisade.raft.Invariant;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;

/** The pairs of one range, as a repeated field. */
final class PairsPart implements MessagePart {
  private final int field;
  private final DeferredPairs pairs;
  private final IntSupplier pieceBytes;
  private final LongConsumer sorted;
  private long length;

  /**
   * @param sorted gets how many more bytes it has sorted, and may refuse the call
   */
  PairsPart(int field, DeferredPairs pairs, IntSupplier pieceBytes, LongConsumer sorted) {
    this.pieceBytes = pieceBytes;
    this.field = field;
    this.pairs = pairs;
    this.sorted = sorted;
  }

  @Override
  public boolean measure(StateView view) {
    long before = pairs.sortedBytes();
    pairs.measure((head, valueBytes) -> length += bytesOf(head, valueBytes));
    sorted.accept(pairs.sortedBytes() - before);
    if (!pairs.hasEnded()) {
      return false;
    }
    pairs.rewind();
    return true;
  }

  @Override
  public long foundBytes() {
    return length;
  }

  @Override
  public ByteString read(StateView view) {
    Invariant.check(!pairs.hasEnded(), "a range has the pairs that were measured");
    List<KeyValue> piece =
        pairs.read(pieceBytes.getAsInt()).stream().map(EtcdPairs::ofStored).toList();
    byte[] bytes =
        new byte
            [piece.stream().mapToInt(pair -> fieldBytes(field, pair.getSerializedSize())).sum()];
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    try {
      for (KeyValue pair : piece) {
        out.writeMessage(field, pair);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return WireValues.bytes(bytes);
  }

  private int bytesOf(Outcome.KeyValue head, int valueBytes) {
    int ofValue = valueBytes == 0 ? 0 : fieldBytes(KeyValue.VALUE_FIELD_NUMBER, valueBytes);
    return fieldBytes(field, EtcdPairs.ofStored(head).getSerializedSize() + ofValue);
  }

  private static int fieldBytes(int number, int contentBytes) {
    return CodedOutputStream.computeUInt32Size(number, contentBytes) + contentBytes;
  }
}
