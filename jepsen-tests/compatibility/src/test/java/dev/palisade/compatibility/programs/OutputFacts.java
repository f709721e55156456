package dev.palisade.compatibility.programs;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import dev.palisade.cli.Palisade;
import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.base.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Runs everyday commands with {@code -o json} against a new cluster, and describes their exit codes
 * and the names and types of their fields.
 *
 * <p>The records name each command by its words here, so add commands, but change none.
 */
final class OutputFacts {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** What these fields contain depends on the load and on the time, so only their names count. */
  private static final Set<String> CHANGING =
      Set.of(
          "compared",
          "failures",
          "headroom",
          "limit_warnings",
          "observed_links",
          "observed_nodes",
          "surroundings",
          "warning");

  private record Result(int exitCode, String out, String err) {}

  private final List<String> lines = new ArrayList<>();
  private final Path cluster;

  /** The values that stand for words such as TOKEN in commands. */
  private final Map<String, String> values = new HashMap<>();

  private OutputFacts(Path cluster) {
    this.cluster = cluster;
  }

  /**
   * @param cluster the folder of a running local cluster without data
   * @param scratch where the commands may write files
   */
  static Facts of(Path cluster, Path scratch) {
    OutputFacts facts = new OutputFacts(cluster);
    facts.values.put("FILE", scratch.resolve("store.backup").toString());
    facts.keys();
    facts.fences();
    facts.leases();
    facts.administration();
    return Facts.of(facts.lines);
  }

  /** The facts of what a command printed, one JSON value a line. */
  static List<String> fieldsOf(String command, String printed) {
    List<String> fields = new ArrayList<>();
    printed
        .lines()
        .forEach(line -> addFields(command + ": ", JsonParser.parseString(line), fields));
    return fields;
  }

  private void keys() {
    values.put("REVISION", field(run("put a 1"), "revision"));
    run("put a 2");
    run("put b 1");
    run("put ff ff --hex");
    run("get ff --hex");
    run("get a");
    run("get a --stale");
    run("get missing");
    run("range --prefix a");
    run("watch a --from REVISION --prev --limit 2");
    run("txn --if|value(a) = 2|--then|put c 1; get a; del b");
    run("txn --if|value(a) = 9|--then|put c 2|--else|get a");
    run("del c");
    run("compact --keep 1");
    run("get a --at-revision REVISION");
    run("put");
  }

  private void fences() {
    values.put("OLD", field(run("fence grant job --holder first"), "token"));
    values.put("TOKEN", field(run("fence grant job --holder second"), "token"));
    run("fence grant job --holder third --if-free");
    run("fence protect job/ job");
    run("put job/1 done --fence job:TOKEN");
    run("put job/1 late --fence job:OLD");
    run("put job/1 unguarded");
    run("fence check job TOKEN");
    run("fence check job OLD");
    run("fence history job");
    run("fence list");
    run("fence unprotect job/ --fence job:TOKEN");
    run("fence release job:TOKEN");
  }

  private void leases() {
    values.put("LEASE", field(run("lease grant 10m"), "lease"));
    run("put leased 1 --lease LEASE");
    run("get leased");
    run("lease renew LEASE");
    run("lease ttl LEASE");
    run("lease list");
    run("lease revoke LEASE");
  }

  private void administration() {
    run("quota set team/ 1000000");
    run("quota list");
    run("quota remove team/");
    run("auth role worker|read,write keys=jobs/*");
    run("auth add billing --roles worker");
    run("auth list");
    run("member list");
    runWhenHealthy("status");
    runWhenHealthy("health");
    runWhenHealthy("cluster status");
    run("snapshot now");
    run("snapshot save FILE");
    run("snapshot verify FILE");
    run("explain P2002");
  }

  /** Runs a command, notes its facts, and returns its standard output. */
  private String run(String command) {
    return note(command, execute(command));
  }

  /** On a busy machine a node can be unhealthy for a moment. */
  private void runWhenHealthy(String command) {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    Result result = execute(command);
    while (result.exitCode() == ExitCode.UNHEALTHY && System.nanoTime() - deadline < 0) {
      result = execute(command);
    }
    note(command, result);
  }

  private String note(String command, Result result) {
    lines.add(command + ": exits with " + result.exitCode());
    lines.addAll(fieldsOf(command, result.out()));
    lines.addAll(fieldsOf(command + " (standard error)", result.err()));
    return result.out();
  }

  /**
   * @param command words separated by spaces; from the first | on, by |
   */
  private Result execute(String command) {
    List<String> words = new ArrayList<>();
    String[] parts = command.split("\\|", -1);
    words.addAll(List.of(parts[0].split(" ", -1)));
    words.addAll(List.of(parts).subList(1, parts.length));
    words.replaceAll(this::filled);
    words.addAll(List.of("-o", "json", "--timeout", PATIENCE.toSeconds() + "s"));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    CommandEnvironment environment =
        new CommandEnvironment(
            InputStream.nullInputStream(),
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            0,
            Map.of("PALISADE_DIR", cluster.toString()),
            cluster);
    int exitCode = Palisade.run(environment, words.toArray(String[]::new));
    return new Result(
        exitCode, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  private String filled(String word) {
    int start = word.indexOf(':') + 1; // As in job:TOKEN.
    String name = word.substring(start);
    return word.substring(0, start) + values.getOrDefault(name, name);
  }

  /** Empty if it is missing; then the facts of this command and the next say what broke. */
  private static String field(String printed, String name) {
    return JsonParser.parseString(printed) instanceof JsonObject object && object.has(name)
        ? object.get(name).getAsString()
        : "";
  }

  private static void addFields(String path, JsonElement value, List<String> into) {
    switch (value) {
      case JsonObject object -> {
        for (String name : object.keySet()) {
          into.add(path + "." + name);
          if (!CHANGING.contains(name)) {
            addFields(path + "." + name, object.get(name), into);
          }
        }
      }
      case JsonArray array -> {
        into.add(path + " is an array");
        array.forEach(element -> addFields(path + "[]", element, into));
      }
      case JsonPrimitive primitive -> into.add(path + " is a " + typeOf(primitive));
      default -> {} // Null has no type.
    }
  }

  private static String typeOf(JsonPrimitive value) {
    if (value.isBoolean()) {
      return "boolean";
    }
    return value.isNumber() ? "number" : "string";
  }
}
