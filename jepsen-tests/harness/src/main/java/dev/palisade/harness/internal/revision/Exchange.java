package dev.palisade.harness.internal.revision;

import dev.palisade.checker.history.Call;
import dev.palisade.checker.history.History;
import dev.palisade.checker.history.Outcome;
import dev.palisade.harness.json.JsonFields;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * A call, with the fields of its request and its answer. A client chooses much of a request only
 * during the call, so both are the value of the completion, or its extra fields if the outcome is
 * unknown. Each check describes the fields that it reads.
 *
 * @param line of the invocation
 */
record Exchange(Call call, int line, JsonFields fields) {

  static Exchange of(History history, Call call) {
    int end = history.partner(call.invokedAt());
    Map<?, ?> extra = end == History.NONE ? Map.of() : history.op(end).extra();
    return new Exchange(
        call,
        history.line(call.invokedAt()),
        new JsonFields(call.result() instanceof Map<?, ?> value ? value : extra));
  }

  boolean is(String... functions) {
    return Arrays.asList(functions).contains(call.f());
  }

  boolean isOk() {
    return call.outcome() == Outcome.OK;
  }

  boolean isUnknown() {
    return call.outcome() == Outcome.UNKNOWN;
  }

  /** The revision in the header of the answer; 0 if there is none. */
  long revision() {
    return number("revision");
  }

  long lease() {
    return number("lease");
  }

  long number(String field) {
    return fields.number(field, 0);
  }

  String text(String field) {
    return fields.text(field, "");
  }

  boolean has(String field) {
    return fields.has(field);
  }

  List<Pair> pairs() {
    return Pair.parseAll(fields.list("pairs"));
  }

  /** The pages of a read, or the responses of a watch. */
  List<Exchange> parts() {
    return fields.objects("parts").stream().map(part -> new Exchange(call, line, part)).toList();
  }

  /** The newest revision that the answer shows to be committed. */
  long newestRevision() {
    long newest = revision();
    for (Exchange part : parts()) {
      newest = Math.max(newest, part.newestRevision());
    }
    for (Pair pair : pairs()) {
      newest = Math.max(newest, pair.modRevision());
    }
    return newest;
  }

  /** Whether its revision is one that it made. */
  boolean hasWritten() {
    return isOk() && is("put", "delete", "write", "proclaim", "catch-up");
  }

  @Override
  public String toString() {
    return "the %s on line %d".formatted(call.f(), line);
  }
}
