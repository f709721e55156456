package dev.palisade.kv.state.codec;

import dev.palisade.kv.state.command.Codes;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.FieldCodec;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.PayloadReader;
import dev.palisade.kv.state.command.PayloadWriter;
import dev.palisade.kv.state.command.Query.At;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The bytes of a transaction in a log entry; docs/internals/formats-state.md describes them. */
final class StepCodec {
  // On disk and on the wire: never renumber.
  private static final int PUT = 0;
  private static final int DELETE = 1;
  private static final int GET = 2;
  private static final int RANGE = 3;
  private static final int CHOICE = 4;
  private static final int PAGE = 5;
  private static final int TAKE_FENCE = 6;
  private static final int GET_FENCE = 7;
  private static final int RELEASE_FENCE = 8;

  private static final int VALUE = 0;
  private static final int NUMBER = 1;
  private static final int TOKEN = 2;
  private static final int FREE = 3;

  private static final int AT_NEWEST = 0;
  private static final int AT_REVISION = 1;
  private static final int AT_WATCHABLE = 2;

  private final PayloadReader reader;
  private final int mostParts;
  private int parts;

  private StepCodec(PayloadReader reader, int mostParts) {
    this.reader = reader;
    this.mostParts = mostParts;
  }

  /** Enough for most transactions, so that their values are copied once. */
  static int expectedBytes(Step.Choice root) {
    int bytes = 512;
    for (Step step : root.success()) {
      byte[] value = step instanceof Step.Put put ? put.value() : null;
      bytes += value == null ? 0 : value.length;
    }
    return bytes;
  }

  static void write(PayloadWriter writer, Step.Choice choice) {
    writer.varint(choice.conditions().size());
    choice.conditions().forEach(condition -> writeCondition(writer, condition));
    for (List<Step> steps : List.of(choice.success(), choice.failure())) {
      writer.varint(steps.size());
      steps.forEach(step -> writeStep(writer, step));
    }
  }

  /** Refuses a transaction that is too deep or has too many parts before it builds them. */
  static Step.Choice read(PayloadReader reader, int mostParts) {
    return new StepCodec(reader, mostParts).readChoice(1);
  }

  private Step.Choice readChoice(int depth) {
    if (depth > Limits.TXN_DEPTH) {
      throw reader.malformed("a transaction of more than " + Limits.TXN_DEPTH + " levels");
    }
    return new Step.Choice(
        readList(this::readCondition),
        readList(() -> readStep(depth)),
        readList(() -> readStep(depth)));
  }

  private <T> List<T> readList(Supplier<T> part) {
    int count = reader.count(2);
    parts += count;
    if (parts > mostParts) {
      throw reader.malformed("a transaction of more than " + mostParts + " parts");
    }
    List<T> all = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      all.add(part.get());
    }
    return List.copyOf(all);
  }

  private static void writeCondition(PayloadWriter writer, Condition condition) {
    switch (condition) {
      case Condition.Value(var keys, var operator, var value) -> {
        writer.number8(VALUE);
        FieldCodec.writeRange(writer, keys);
        writer.number8(Codes.of(operator));
        writer.bytes(value);
      }
      case Condition.Number(var keys, var operator, var field, var number) -> {
        writer.number8(NUMBER);
        FieldCodec.writeRange(writer, keys);
        writer.number8(Codes.of(operator));
        writer.number8(Codes.of(field));
        writer.varint(number);
      }
      case Condition.Free(var fence) -> {
        writer.number8(FREE);
        writer.text(fence);
      }
      case Condition.Token(var token) -> {
        writer.number8(TOKEN);
        FieldCodec.writeGuard(writer, token);
      }
    }
  }

  private Condition readCondition() {
    int code = reader.number8();
    return switch (code) {
      case VALUE ->
          new Condition.Value(FieldCodec.readRange(reader), Codes.operator(reader), reader.bytes());
      case NUMBER ->
          new Condition.Number(
              FieldCodec.readRange(reader),
              Codes.operator(reader),
              Codes.field(reader),
              reader.varint());
      case FREE -> new Condition.Free(reader.text());
      case TOKEN -> new Condition.Token(FieldCodec.readGuard(reader));
      default -> throw reader.malformed("compare code " + code);
    };
  }

  private static void writeStep(PayloadWriter writer, Step step) {
    switch (step) {
      case Step.Put put -> writePut(writer, put);
      case Step.Delete(var range, var returnPrevious) -> {
        writer.number8(DELETE);
        FieldCodec.writeRange(writer, range);
        writer.bool(returnPrevious);
      }
      case Step.Get(var key) -> {
        writer.number8(GET);
        writer.bytes(key);
      }
      case Step.Range(var range, _) when range.isPage() -> {
        writer.number8(PAGE);
        FieldCodec.writePage(writer, range);
      }
      case Step.Range(var range, var at) -> {
        writer.number8(RANGE);
        writeRange(writer, range);
        writeAt(writer, at);
      }
      case Step.TakeFence(var fence, var holder, var lease) -> {
        writer.number8(TAKE_FENCE);
        writer.text(fence);
        writer.text(holder);
        writer.varint(lease);
      }
      case Step.GetFence(var fence) -> {
        writer.number8(GET_FENCE);
        writer.text(fence);
      }
      case Step.ReleaseFence(var token) -> {
        writer.number8(RELEASE_FENCE);
        FieldCodec.writeGuard(writer, token);
      }
      case Step.Choice choice -> {
        writer.number8(CHOICE);
        write(writer, choice);
      }
    }
  }

  private Step readStep(int depth) {
    int code = reader.number8();
    return switch (code) {
      case PUT -> readPut();
      case DELETE -> new Step.Delete(FieldCodec.readRange(reader), reader.bool());
      case GET -> new Step.Get(reader.bytes());
      case RANGE -> new Step.Range(readRange(), readAt());
      case PAGE -> new Step.Range(FieldCodec.readPage(reader), new At.Newest());
      case TAKE_FENCE -> new Step.TakeFence(reader.text(), reader.text(), reader.varint());
      case GET_FENCE -> new Step.GetFence(reader.text());
      case RELEASE_FENCE -> new Step.ReleaseFence(FieldCodec.readGuard(reader));
      case CHOICE -> readChoice(depth + 1);
      default -> throw reader.malformed("operation code " + code);
    };
  }

  private static void writePut(PayloadWriter writer, Step.Put put) {
    writer.number8(PUT);
    writer.bytes(put.key());
    byte[] value = put.value();
    writer.bool(value != null);
    if (value != null) {
      writer.bytes(value);
    }
    Long lease = put.lease();
    writer.bool(lease != null);
    if (lease != null) {
      writer.varint(lease);
    }
    writer.bool(put.returnPrevious());
  }

  private Step readPut() {
    byte[] key = reader.bytes();
    byte @Nullable [] value = reader.bool() ? reader.bytes() : null;
    Long lease = reader.bool() ? Long.valueOf(reader.varint()) : null;
    return new Step.Put(key, value, lease, reader.bool());
  }

  private static void writeRange(PayloadWriter writer, RangeQuery range) {
    FieldCodec.writeRange(writer, range.keys());
    writer.varint(range.limit());
    writer.number8(Codes.of(range.sorting().order()));
    writer.number8(Codes.of(range.sorting().direction()));
    writer.number8(Codes.of(range.shape()));
    for (RangeQuery.Window window : List.of(range.modified(), range.created())) {
      writer.varint(window.least());
      writer.varint(window.most());
    }
  }

  private RangeQuery readRange() {
    return new RangeQuery(
        FieldCodec.readRange(reader),
        reader.varint(),
        new RangeQuery.Sorting(Codes.order(reader), Codes.direction(reader)),
        Codes.shape(reader),
        new RangeQuery.Window(reader.varint(), reader.varint()),
        new RangeQuery.Window(reader.varint(), reader.varint()));
  }

  private static void writeAt(PayloadWriter writer, At at) {
    switch (at) {
      case At.Newest() -> writer.number8(AT_NEWEST);
      case At.Revision(var revision) -> {
        writer.number8(AT_REVISION);
        writer.varint(revision);
      }
      case At.Watchable(var revision) -> {
        writer.number8(AT_WATCHABLE);
        writer.varint(revision);
      }
      case At.Hlc _, At.Token _ ->
          throw new IllegalArgumentException("a transaction reads only at revisions, not at " + at);
    }
  }

  private At readAt() {
    int code = reader.number8();
    return switch (code) {
      case AT_NEWEST -> new At.Newest();
      case AT_REVISION -> new At.Revision(reader.varint());
      case AT_WATCHABLE -> new At.Watchable(reader.varint());
      default -> throw reader.malformed("revision code " + code);
    };
  }
}
