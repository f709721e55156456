package dev.palisade.kv.state.command;

import dev.palisade.kv.state.command.Command.Guard;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The bytes of the fields that several commands and outcomes have. */
public final class FieldCodec {
  /** Key and value may be empty: two lengths, four numbers and a timestamp. */
  private static final int LEAST_PAIR_BYTES = 14;

  private FieldCodec() {}

  public static void writeGuards(PayloadWriter writer, List<Guard> guards) {
    writer.varint(guards.size());
    for (Guard guard : guards) {
      writeGuard(writer, guard);
    }
  }

  public static void writeGuard(PayloadWriter writer, Guard guard) {
    writer.text(guard.fence());
    writer.varint(guard.token());
  }

  public static List<Guard> readGuards(PayloadReader reader) {
    return reader.list(2, () -> readGuard(reader));
  }

  public static Guard readGuard(PayloadReader reader) {
    return new Guard(reader.text(), reader.varint());
  }

  public static void writeRange(PayloadWriter writer, KeyRange range) {
    writer.bytes(range.from());
    byte[] toExclusive = range.toExclusive();
    writer.bool(toExclusive != null);
    if (toExclusive != null) {
      writer.bytes(toExclusive);
    }
  }

  public static KeyRange readRange(PayloadReader reader) {
    byte[] from = reader.bytes();
    byte @Nullable [] toExclusive = reader.bool() ? reader.bytes() : null;
    return new KeyRange(from, toExclusive);
  }

  public static void writePage(PayloadWriter writer, RangeQuery page) {
    writeRange(writer, page.keys());
    writer.varint(page.limit());
    writer.number8(Codes.of(page.direction()));
    writer.number8(Codes.of(page.shape()));
  }

  public static RangeQuery readPage(PayloadReader reader) {
    return new RangeQuery(
        readRange(reader), reader.smallNumber(), Codes.direction(reader), Codes.shape(reader));
  }

  /** The commands without a lease have codes of their own. */
  public static long readLease(PayloadReader reader) {
    long lease = reader.varint();
    if (lease == 0) {
      throw reader.malformed("lease 0");
    }
    return lease;
  }

  public static void writePairs(PayloadWriter writer, List<KeyValue> pairs) {
    writer.varint(pairs.size());
    pairs.forEach(pair -> writePair(writer, pair));
  }

  public static List<KeyValue> readPairs(PayloadReader reader) {
    return reader.list(LEAST_PAIR_BYTES, () -> readPair(reader));
  }

  public static void writeOptionalPair(PayloadWriter writer, @Nullable KeyValue pair) {
    writer.bool(pair != null);
    if (pair != null) {
      writePair(writer, pair);
    }
  }

  public static @Nullable KeyValue readOptionalPair(PayloadReader reader) {
    return reader.bool() ? readPair(reader) : null;
  }

  private static void writePair(PayloadWriter writer, KeyValue pair) {
    writer.bytes(pair.key());
    writer.bytes(pair.value());
    writer.varint(pair.createRevision());
    writer.varint(pair.modRevision());
    writer.varint(pair.version());
    writer.number64(pair.hlc());
    writer.varint(pair.lease());
  }

  private static KeyValue readPair(PayloadReader reader) {
    return new KeyValue(
        reader.bytes(),
        reader.bytes(),
        reader.varint(),
        reader.varint(),
        reader.varint(),
        reader.number64(),
        reader.varint());
  }
}
