package dev.palisade.harness.internal.revision;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.checker.history.History;
import dev.palisade.checker.history.Op;
import dev.palisade.checker.history.OpType;
import dev.palisade.harness.json.JsonFields;
import dev.palisade.harness.verdict.CheckResult;
import dev.palisade.harness.verdict.Judging;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A history of calls that do not overlap. A line has the second of a call, its outcome, its
 * function and its fields as JSON without quotes. A capital letter with a number stands for a pair.
 */
record Script(String text, Map<String, String> pairs) {

  /** The same script with one piece replaced; a semicolon begins a new line. */
  Script with(String piece, String replacement) {
    assertThat(text).containsOnlyOnce(piece);
    return new Script(text.replace(piece, replacement.replace("; ", "\n")), pairs);
  }

  List<CheckResult> judge(Path folder) throws IOException {
    History.Builder history = History.builder();
    int process = 0;
    for (String line : text.lines().toList()) {
      String[] words = line.split(" +", 4);
      long nanos = TimeUnit.SECONDS.toNanos(Long.parseLong(words[0]));
      OpType type = OpType.valueOf(words[1].toUpperCase(Locale.ROOT));
      Map<String, Object> fields = fields(words[3]);
      boolean isUnknown = type == OpType.INFO;
      history.add(
          new Op(Op.UNNUMBERED, process, OpType.INVOKE, words[2], "job", null, nanos, Map.of()));
      history.add(
          new Op(
              Op.UNNUMBERED,
              process++,
              type,
              words[2],
              "job",
              isUnknown ? null : fields,
              nanos,
              isUnknown ? fields : Map.of()));
    }
    return RevisionChecks.judge(
        "test", history.build(), new Judging(folder, Duration.ofSeconds(10)));
  }

  List<String> violations(Path folder) throws IOException {
    return judge(folder).stream()
        .filter(result -> result.outcome() == CheckResult.Outcome.VIOLATION)
        .map(CheckResult::summary)
        .toList();
  }

  private Map<String, Object> fields(String bare) {
    String json = bare;
    for (Map.Entry<String, String> pair : pairs.entrySet()) {
      json = json.replaceAll(pair.getKey() + "\\b", pair.getValue());
    }
    json = json.replaceAll("\\b(?!true|null)[a-z][\\w/]*", "\"$0\"").replace("_", "\"\"");
    Map<String, Object> fields = new HashMap<>();
    JsonFields.parse("{" + json + "}", 1)
        .fields()
        .forEach((name, value) -> fields.put(name.toString(), value));
    return fields;
  }
}
