package dev.palisade.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.base.GlobalOptions;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * One run of the command within the test's process.
 *
 * @param exitCode what the process would end with
 * @param out what it wrote to standard output
 * @param err what it wrote to standard error
 */
public record Run(int exitCode, String out, String err) {
  /** The environment of a run. */
  public static Place in(Path folder) {
    return new Place(folder, new LinkedHashMap<>(), new byte[0], 0);
  }

  /** The output of a run that must succeed. */
  public static String ok(Run run) {
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run.out();
  }

  /** The parser, with every command on the class path. */
  public static CommandLine allCommands() {
    return Palisade.commandLine(new GlobalOptions(CommandEnvironment.ofThisProcess()));
  }

  /** A folder, environment variables, an input, and flags for every command. */
  public record Place(
      Path folder, Map<String, String> variables, byte[] input, int columns, List<String> flags) {
    public Place(Path folder, Map<String, String> variables, byte[] input, int columns) {
      this(folder, variables, input, columns, List.of());
    }

    public Place with(String variable, String value) {
      Map<String, String> more = new LinkedHashMap<>(variables);
      more.put(variable, value);
      return new Place(folder, more, input, columns, flags);
    }

    public Place typing(String text) {
      return new Place(folder, variables, text.getBytes(StandardCharsets.UTF_8), columns, flags);
    }

    public Place onATerminal(int width) {
      return new Place(folder, variables, input, width, flags);
    }

    /** For calls that must succeed: on a busy machine, the default timeout is too short. */
    public Place patient() {
      return new Place(folder, variables, input, columns, List.of("--timeout=60s"));
    }

    public Run palisade(List<String> words, String... more) {
      return palisade(Stream.concat(words.stream(), Stream.of(more)).toArray(String[]::new));
    }

    public Run palisade(String... args) {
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
