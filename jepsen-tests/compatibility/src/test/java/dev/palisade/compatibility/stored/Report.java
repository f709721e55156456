package dev.palisade.compatibility.stored;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What a command that reads frozen files prints as JSON.
 *
 * @param output a value for each line
 */
record Report(String command, int exitCode, JsonArray output) {
  /** Fields with paths, measurements of the command itself, or words for people. */
  private static final Set<String> LEFT_OUT =
      Set.of(
          "path",
          "file",
          "folder",
          "database",
          "directory",
          "report",
          "summary",
          "algorithm",
          "milliseconds");

  static Report of(Program program, String command) throws IOException, InterruptedException {
    Program.Ended ended = program.run(command);
    JsonArray output = new JsonArray();
    ended.out().lines().map(JsonParser::parseString).forEach(output::add);
    if (output.isEmpty()) {
      throw new IOException("'%s' printed no result: %s".formatted(command, ended));
    }
    output.forEach(Report::strip);
    return new Report(command, ended.exitCode(), output);
  }

  private static void strip(JsonElement json) {
    if (json instanceof JsonObject object) {
      LEFT_OUT.forEach(object::remove);
      object.asMap().values().forEach(Report::strip);
    } else if (json instanceof JsonArray array) {
      array.forEach(Report::strip);
    }
  }

  /** Reads what {@link #line} wrote. */
  static Report parse(String line) {
    JsonObject json = JsonParser.parseString(line).getAsJsonObject();
    return new Report(
        json.get("command").getAsString(),
        json.get("exit_code").getAsInt(),
        json.getAsJsonArray("output"));
  }

  String line() {
    JsonObject json = new JsonObject();
    json.addProperty("command", command);
    json.addProperty("exit_code", exitCode);
    json.add("output", output);
    return json.toString();
  }

  /**
   * Every value of the output by its path. Tables and checks go by their names, so that a later
   * release may add some, as it may add fields.
   */
  Map<String, String> values() {
    Map<String, String> values = new TreeMap<>(Map.of("lines", Integer.toString(output.size())));
    collect("", output, values);
    return values;
  }

  private static void collect(String path, JsonElement json, Map<String, String> values) {
    if (json instanceof JsonObject object) {
      object.asMap().forEach((name, value) -> collect(path + "/" + name, value, values));
    } else if (json instanceof JsonArray array && !array.isEmpty()) {
      for (int i = 0; i < array.size(); i++) {
        collect(path + "/" + nameOf(array.get(i), i), array.get(i), values);
      }
    } else {
      values.put(path, json.toString());
    }
  }

  private static String nameOf(JsonElement item, int position) {
    if (item instanceof JsonObject object && (object.has("table") || object.has("name"))) {
      return object.get(object.has("table") ? "table" : "name").getAsString();
    }
    return Integer.toString(position);
  }
}
