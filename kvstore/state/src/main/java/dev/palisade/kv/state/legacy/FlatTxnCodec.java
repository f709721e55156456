package dev.palisade.kv.state.legacy;

import static java.util.Objects.requireNonNull;

import dev.palisade.kv.state.command.Codes;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Dialect;
import dev.palisade.kv.state.command.FieldCodec;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.PayloadReader;
import dev.palisade.kv.state.command.PayloadWriter;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.command.StepResult;
import java.util.List;

/** The bytes of a transaction that cannot nest, and of its outcome. */
public final class FlatTxnCodec {
  // On disk and on the wire: never renumber.
  private static final int VALUE = 0;
  private static final int NUMBER = 1;

  private static final int PUT = 0;
  private static final int DELETE = 1;
  private static final int GET = 2;
  private static final int RANGE = 3;
  private static final int PUT_WITH_LEASE = 4;

  private FlatTxnCodec() {}

  public static void write(PayloadWriter writer, Step.Choice root) {
    writer.varint(root.conditions().size());
    root.conditions().forEach(condition -> writeCondition(writer, condition));
    for (List<Step> steps : List.of(root.success(), root.failure())) {
      writer.varint(steps.size());
      steps.forEach(step -> writeStep(writer, step));
    }
  }

  public static Step.Choice read(PayloadReader reader) {
    return new Step.Choice(
        reader.list(4, () -> readCondition(reader)),
        reader.list(2, () -> readStep(reader)),
        reader.list(2, () -> readStep(reader)));
  }

  public static void write(PayloadWriter writer, Outcome.TxnDone done) {
    writer.varint(done.root().revision());
    writer.number64(done.hlc());
    writer.bool(done.root().succeeded());
    writer.varint(done.root().results().size());
    done.root().results().forEach(result -> writeResult(writer, result));
  }

  public static Outcome.TxnDone readOutcome(PayloadReader reader) {
    long revision = reader.varint();
    long hlc = reader.number64();
    boolean succeeded = reader.bool();
    List<StepResult> results = reader.list(2, () -> readResult(reader, revision));
    return new Outcome.TxnDone(
        new StepResult.Chosen(succeeded, results, revision), hlc, Dialect.FLAT);
  }

  static IllegalArgumentException notFlat(Object part) {
    return new IllegalArgumentException("a flat transaction cannot have " + part);
  }

  private static void writeCondition(PayloadWriter writer, Condition condition) {
    switch (condition) {
      case Condition.Value(var keys, var operator, var value) -> {
        writer.number8(VALUE);
        writer.bytes(keys.from());
        writer.number8(Codes.of(operator));
        writer.bytes(value);
      }
      case Condition.Number(var keys, var operator, var field, var number) -> {
        writer.number8(NUMBER);
        writer.bytes(keys.from());
        writer.number8(Codes.of(operator));
        writer.number8(Codes.of(field));
        writer.varint(number);
      }
      default -> throw notFlat(condition);
    }
  }

  private static Condition readCondition(PayloadReader reader) {
    int code = reader.number8();
    return switch (code) {
      case VALUE ->
          new Condition.Value(
              KeyRange.ofKey(reader.bytes()), Codes.operator(reader), reader.bytes());
      case NUMBER ->
          new Condition.Number(
              KeyRange.ofKey(reader.bytes()),
              Codes.operator(reader),
              readField(reader),
              reader.varint());
      default -> throw reader.malformed("compare code " + code);
    };
  }

  private static Condition.Field readField(PayloadReader reader) {
    Condition.Field field = Codes.field(reader);
    if (field == Condition.Field.LEASE) {
      throw reader.malformed("compare field " + Codes.of(field));
    }
    return field;
  }

  private static void writeStep(PayloadWriter writer, Step step) {
    switch (step) {
      case Step.Put put -> {
        long lease = requireNonNull(put.lease());
        writer.number8(lease == 0 ? PUT : PUT_WITH_LEASE);
        writer.bytes(put.key());
        writer.bytes(requireNonNull(put.value()));
        writer.bool(put.returnPrevious());
        if (lease != 0) {
          writer.varint(lease);
        }
      }
      case Step.Delete(var range, var returnPrevious) -> {
        writer.number8(DELETE);
        FieldCodec.writeRange(writer, range);
        writer.bool(returnPrevious);
      }
      case Step.Get(var key) -> {
        writer.number8(GET);
        writer.bytes(key);
      }
      case Step.Range(var page, _) -> {
        writer.number8(RANGE);
        FieldCodec.writePage(writer, page);
      }
      default -> throw notFlat(step);
    }
  }

  private static Step readStep(PayloadReader reader) {
    int code = reader.number8();
    return switch (code) {
      case PUT, PUT_WITH_LEASE -> {
        byte[] key = reader.bytes();
        byte[] value = reader.bytes();
        boolean returnPrevious = reader.bool();
        yield new Step.Put(
            key, value, code == PUT ? 0 : FieldCodec.readLease(reader), returnPrevious);
      }
      case DELETE -> new Step.Delete(FieldCodec.readRange(reader), reader.bool());
      case GET -> new Step.Get(reader.bytes());
      case RANGE -> new Step.Range(FieldCodec.readPage(reader), new Query.At.Newest());
      default -> throw reader.malformed("operation code " + code);
    };
  }

  private static void writeResult(PayloadWriter writer, StepResult result) {
    switch (result) {
      case StepResult.Put(var previous, _) -> {
        writer.number8(PUT);
        FieldCodec.writeOptionalPair(writer, previous);
      }
      case StepResult.Delete(var deleted, var previous, _) -> {
        writer.number8(DELETE);
        writer.varint(deleted);
        FieldCodec.writePairs(writer, previous);
      }
      case StepResult.Get(var found, _) -> {
        writer.number8(GET);
        FieldCodec.writeOptionalPair(writer, found);
      }
      case StepResult.Range(var range, _, _) -> {
        writer.number8(RANGE);
        FieldCodec.writePairs(writer, range.pairs());
        writer.varint(range.count());
        writer.bool(range.more());
      }
      default -> throw notFlat(result);
    }
  }

  private static StepResult readResult(PayloadReader reader, long revision) {
    int code = reader.number8();
    return switch (code) {
      case PUT -> new StepResult.Put(FieldCodec.readOptionalPair(reader), revision);
      case DELETE -> new StepResult.Delete(reader.varint(), FieldCodec.readPairs(reader), revision);
      case GET -> new StepResult.Get(FieldCodec.readOptionalPair(reader), revision);
      case RANGE ->
          new StepResult.Range(
              new Outcome.RangeResult(FieldCodec.readPairs(reader), reader.varint(), reader.bool()),
              revision,
              revision);
      default -> throw reader.malformed("result code " + code);
    };
  }
}
