package dev.palisade.harness.run;

import dev.palisade.checker.history.MalformedHistoryException;
import dev.palisade.checker.internal.json.JsonText;
import dev.palisade.harness.cluster.SplitBrainRule;
import dev.palisade.harness.fault.FaultPlan.NotRun;
import dev.palisade.harness.json.JsonFields;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The options of a run, as stored in {@code run.json}.
 *
 * @param system the system under test
 * @param workloads names, at least one
 * @param nemesis names of faults and families, as given
 * @param net {@code proxy} or {@code netns}
 * @param nodes how many
 * @param workers number of clients, divided evenly among the workloads, in order
 * @param seconds how long clients and faults were active
 * @param command how to repeat the run
 * @param startedAt in ISO 8601
 * @param notRun requested faults that were not available
 */
public record RunFile(
    String system,
    List<String> workloads,
    List<String> nemesis,
    String net,
    int nodes,
    int workers,
    long seed,
    long seconds,
    String command,
    String startedAt,
    String version,
    List<NotRun> notRun) {
  private static final long FORMAT = 1;
  private static final String RULES = "splitBrainRules";

  public RunFile {
    workloads = List.copyOf(workloads);
    nemesis = List.copyOf(nemesis);
    notRun = List.copyOf(notRun);
  }

  /** Writes the file. */
  public void write(Path file) throws IOException {
    write(file, Set.of());
  }

  /** Writes the file, with the rules that the system promises. */
  void write(Path file, Set<SplitBrainRule> rules) throws IOException {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("format", FORMAT);
    fields.put("system", system);
    fields.put("workload", String.join(",", workloads));
    fields.put("nemesis", nemesis);
    fields.put("net", net);
    fields.put("nodes", LongStream.rangeClosed(1, nodes).boxed().toList());
    fields.put("workers", (long) workers);
    fields.put("seed", seed);
    fields.put("seconds", seconds);
    fields.put("command", command);
    fields.put("startedAt", startedAt);
    fields.put("version", version);
    fields.put(
        "notRun",
        notRun.stream().map(each -> Map.of("fault", each.fault(), "why", each.why())).toList());
    if (!rules.isEmpty()) {
      fields.put(RULES, rules.stream().sorted().map(SplitBrainRule::name).toList());
    }
    Files.writeString(file, JsonText.of(fields) + "\n");
  }

  /**
   * Reads the file.
   *
   * @throws IOException if the file cannot be read or has another format; names it
   */
  public static RunFile read(Path file) throws IOException {
    JsonFields fields = fields(file);
    long format = fields.number("format", 0);
    if (format != FORMAT) {
      throw new IOException(
          "%s has format %d, this program reads %d".formatted(file, format, FORMAT));
    }
    return new RunFile(
        fields.text("system", ""),
        List.of(fields.text("workload", "").split(",", -1)),
        fields.list("nemesis").stream().map(String::valueOf).toList(),
        fields.text("net", ""),
        fields.list("nodes").size(),
        (int) fields.number("workers", 1),
        fields.number("seed", 0),
        fields.number("seconds", 0),
        fields.text("command", ""),
        fields.text("startedAt", ""),
        fields.text("version", ""),
        fields.objects("notRun").stream()
            .map(each -> new NotRun(each.text("fault", ""), each.text("why", "")))
            .toList());
  }

  /**
   * The rules in a file. Runs of 0.4.0 and older list none; there, Palisade's name stands for four.
   */
  static Set<SplitBrainRule> splitBrainRules(Path file) throws IOException {
    JsonFields fields = fields(file);
    Set<SplitBrainRule> rules = EnumSet.allOf(SplitBrainRule.class);
    if (fields.has(RULES) || !fields.text("system", "").equals("palisade")) {
      rules.removeIf(rule -> !fields.list(RULES).contains(rule.name()));
    } else {
      rules.remove(SplitBrainRule.LEADER_HAS_COMMITTED_ENTRIES);
    }
    return rules;
  }

  /** The object in a file; without fields if the file does not exist. */
  static JsonFields fields(Path file) throws IOException {
    if (!Files.exists(file)) {
      return new JsonFields(Map.of());
    }
    try {
      return JsonFields.parse(Files.readString(file), 1);
    } catch (MalformedHistoryException e) {
      throw new IOException(file + ", " + e.getMessage(), e);
    }
  }
}
