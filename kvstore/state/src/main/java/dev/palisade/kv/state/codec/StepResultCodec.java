package dev.palisade.kv.state.codec;

import dev.palisade.kv.state.command.FieldCodec;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome.RangeResult;
import dev.palisade.kv.state.command.PayloadReader;
import dev.palisade.kv.state.command.PayloadWriter;
import dev.palisade.kv.state.command.StepResult;

/** The bytes in which a session keeps the results of a transaction. */
final class StepResultCodec {
  // On disk: never renumber.
  private static final int PUT = 0;
  private static final int DELETE = 1;
  private static final int GET = 2;
  private static final int RANGE = 3;
  private static final int CHOSEN = 4;
  private static final int FENCE = 5;

  private StepResultCodec() {}

  static void write(PayloadWriter writer, StepResult.Chosen root) {
    writeChosen(writer, root);
    writer.varint(root.revision());
  }

  static StepResult.Chosen read(PayloadReader reader) {
    return readChosen(reader, 1);
  }

  private static void writeChosen(PayloadWriter writer, StepResult.Chosen chosen) {
    writer.bool(chosen.succeeded());
    writer.varint(chosen.results().size());
    chosen.results().forEach(result -> writeResult(writer, result));
  }

  private static StepResult.Chosen readChosen(PayloadReader reader, int depth) {
    if (depth > Limits.TXN_DEPTH) {
      throw reader.malformed("results of more than " + Limits.TXN_DEPTH + " levels");
    }
    return new StepResult.Chosen(
        reader.bool(), reader.list(3, () -> readResult(reader, depth)), reader.varint());
  }

  private static void writeResult(PayloadWriter writer, StepResult result) {
    switch (result) {
      case StepResult.Put put -> {
        writer.number8(PUT);
        FieldCodec.writeOptionalPair(writer, put.previous());
      }
      case StepResult.Delete delete -> {
        writer.number8(DELETE);
        writer.varint(delete.deleted());
        FieldCodec.writePairs(writer, delete.previous());
      }
      case StepResult.Get get -> {
        writer.number8(GET);
        FieldCodec.writeOptionalPair(writer, get.found());
      }
      case StepResult.Range(RangeResult(var pairs, var count, var more), var readRevision, _) -> {
        writer.number8(RANGE);
        FieldCodec.writePairs(writer, pairs);
        writer.varint(count);
        writer.bool(more);
        writer.varint(readRevision);
      }
      case StepResult.Fence(var token, var holder, _) -> {
        writer.number8(FENCE);
        writer.varint(token);
        writer.text(holder);
      }
      case StepResult.Chosen chosen -> {
        writer.number8(CHOSEN);
        writeChosen(writer, chosen);
      }
    }
    writer.varint(result.revision());
  }

  private static StepResult readResult(PayloadReader reader, int depth) {
    int code = reader.number8();
    return switch (code) {
      case PUT -> new StepResult.Put(FieldCodec.readOptionalPair(reader), reader.varint());
      case DELETE ->
          new StepResult.Delete(reader.varint(), FieldCodec.readPairs(reader), reader.varint());
      case GET -> new StepResult.Get(FieldCodec.readOptionalPair(reader), reader.varint());
      case RANGE ->
          new StepResult.Range(
              new RangeResult(FieldCodec.readPairs(reader), reader.varint(), reader.bool()),
              reader.varint(),
              reader.varint());
      case FENCE -> new StepResult.Fence(reader.varint(), reader.text(), reader.varint());
      case CHOSEN -> readChosen(reader, depth + 1);
      default -> throw reader.malformed("result code " + code);
    };
  }
}
