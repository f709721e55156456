package dev.palisade.cli.kv;

import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.output.BytesText;
import dev.palisade.cli.output.HlcText;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.txn.Operation;
import dev.palisade.cli.txn.RangeFlags;
import dev.palisade.client.BranchResult;
import dev.palisade.client.DeleteResult;
import dev.palisade.client.FenceResult;
import dev.palisade.client.FenceToken;
import dev.palisade.client.GetResult;
import dev.palisade.client.PutResult;
import dev.palisade.client.RangeResult;
import dev.palisade.client.StepResult;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/** The results of a transaction as text and as JSON. Each operation has one type of result. */
final class TxnPrinter {
  private final BytesOptions bytes;
  private final KeyValuePrinter pairs;
  private final boolean stale;

  TxnPrinter(GlobalOptions options, BytesOptions bytes, boolean stale) {
    this.bytes = bytes;
    this.stale = stale;
    pairs = new KeyValuePrinter(options, bytes);
  }

  String text(Operation.If txn, BranchResult result) {
    return verdict(result)
        + ", revision "
        + result.revision()
        + (stale ? ", stale\n" : "\n")
        + branchText(txn, result);
  }

  Json json(Operation.If txn, BranchResult result) {
    Json json = addBranch(Json.object(), txn, result).put("revision", result.revision());
    return stale ? json.put("stale", true) : json.put("time", HlcText.show(result.hlc().bits()));
  }

  private static String verdict(BranchResult result) {
    return result.succeeded() ? "conditions held" : "a condition did not hold";
  }

  private String branchText(Operation.If txn, BranchResult result) {
    return String.join("", eachStep(txn, result, (step, its) -> stepText(step, its) + "\n"));
  }

  private String stepText(Operation operation, StepResult result) {
    return switch (operation) {
      case Operation.Put _ ->
          "put: ok"
              + ((PutResult) result)
                  .previous()
                  .map(old -> ", was " + bytes.show(old.value()))
                  .orElse("");
      case Operation.Get _ ->
          "get: " + ((GetResult) result).value().map(bytes::show).orElse("(no such key)");
      case Operation.Delete delete -> delete.verb() + ": " + deleteText((DeleteResult) result);
      case Operation.Range range ->
          range.verb() + ": " + rangeText((RangeResult) result, range.flags());
      case Operation.Grant _ -> "grant: " + fenceText((FenceResult) result);
      case Operation.Check _ -> "check: " + fenceText((FenceResult) result);
      case Operation.Release _ -> "release: " + fenceText((FenceResult) result);
      case Operation.If nested -> {
        BranchResult branch = (BranchResult) result;
        yield "if: " + verdict(branch) + below(branchText(nested, branch).indent(2));
      }
    };
  }

  private String deleteText(DeleteResult delete) {
    return "deleted "
        + delete.deleted()
        + (delete.previous().isEmpty() ? "" : below(pairs.table(delete.previous()).toString()));
  }

  private String rangeText(RangeResult range, RangeFlags flags) {
    if (flags.isCountOnly()) {
      return range.count() + " keys";
    }
    return range.kvs().size()
        + (range.more() ? " keys and more" : " keys")
        + (range.kvs().isEmpty() ? "" : below(pairs.text(range, flags)));
  }

  private static String fenceText(FenceResult fence) {
    String holder =
        fence.holder().isEmpty() ? "" : ", held by " + BytesText.showName(fence.holder());
    return fence.token().map(token -> "token " + token.token() + holder).orElse("no live token");
  }

  private static String below(String lines) {
    return ("\n" + lines).stripTrailing();
  }

  private Json addBranch(Json json, Operation.If txn, BranchResult result) {
    return json.put("succeeded", result.succeeded())
        .put("results", eachStep(txn, result, this::stepJson));
  }

  private Json stepJson(Operation operation, StepResult result) {
    return switch (operation) {
      case Operation.Put _ -> {
        Json json = op("put").put("revision", ((PutResult) result).revision());
        ((PutResult) result).previous().ifPresent(old -> json.put("previous", pairs.json(old)));
        yield json;
      }
      case Operation.Get _ ->
          op("get").put("kv", ((GetResult) result).kv().map(pairs::json).orElse(null));
      case Operation.Delete delete -> {
        DeleteResult deleted = (DeleteResult) result;
        Json json = op("del").put("deleted", deleted.deleted());
        yield delete.previous() ? json.put("previous", pairs.json(deleted.previous())) : json;
      }
      case Operation.Range range -> pairs.addTo(op("range"), (RangeResult) result, range.flags());
      case Operation.Grant grant -> fenceJson("grant", grant.fence(), (FenceResult) result);
      case Operation.Check(var fence) -> fenceJson("check", fence, (FenceResult) result);
      case Operation.Release(var token) ->
          fenceJson("release", token.fence(), (FenceResult) result);
      case Operation.If nested -> addBranch(op("if"), nested, (BranchResult) result);
    };
  }

  private static Json fenceJson(String verb, String fence, FenceResult result) {
    return op(verb)
        .put("fence", fence)
        .put("token", result.token().map(FenceToken::token).orElse(null))
        .put("holder", result.holder());
  }

  private static Json op(String name) {
    return Json.object().put("op", name);
  }

  private static <T> List<T> eachStep(
      Operation.If txn, BranchResult result, BiFunction<Operation, StepResult, T> show) {
    List<Operation> ran = result.succeeded() ? txn.then() : txn.otherwise();
    return IntStream.range(0, ran.size())
        .mapToObj(i -> show.apply(ran.get(i), result.results().get(i)))
        .toList();
  }
}
