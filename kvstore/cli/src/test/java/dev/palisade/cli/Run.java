package dev.palisade.cli;

import dev.palisade.cli.base.CommandEnvironment;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One run of the command within the test's process.
 *
 * @param exitCode what the process would end with
 * @param out what it wrote to standard output
 * @param err what it wrote to standard error
 */
record Run(int exitCode, String out, String err) {
  /** The environment of a run. */
  static Place in(Path folder) {
    return new Place(folder, new LinkedHashMap<>(), new byte[0], 0);
  }

  /** A folder, environment variables, an input, and flags for every command. */
  record Place(
      Path folder, Map<String, String> variables, byte[] input, int columns, List<String> flags) {
    Place(Path folder, Map<String, String> variables, byte[] input, int columns) {
      this(folder, variables, input, columns, List.of());
    }

    Place with(String variable, String value) {
      Map<String, String> more = new LinkedHashMap<>(variables);
      more.put(variable, value);
      return new Place(folder, more, input, columns, flags);
    }

    Place typing(String text) {
      return new Place(folder, variables, text.getBytes(StandardCharsets.UTF_8), columns, flags);
    }

    Place onATerminal(int width) {
      return new Place(folder, variables, input, width, flags);
    }

    /** For calls that must succeed: on a busy machine, the default timeout is too short. */
    Place patient() {
      return new Place(folder, variables, input, columns, List.of("--timeout=60s"));
    }

    Run palisade(String... args) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      ByteArrayOutputStream err = new ByteArrayOutputStream();
      CommandEnvironment environment =
          new CommandEnvironment(
              new ByteArrayInputStream(input),
              new PrintStream(out, true, StandardCharsets.UTF_8),
              new PrintStream(err, true, StandardCharsets.UTF_8),
              columns,
              variables,
              folder);
      List<String> words = new ArrayList<>(List.of(args));
      words.addAll(Math.min(1, args.length), flags); // A flag in front would load all commands.
      int exitCode = Palisade.run(environment, words.toArray(String[]::new));
      return new Run(
          exitCode, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }
  }
}
