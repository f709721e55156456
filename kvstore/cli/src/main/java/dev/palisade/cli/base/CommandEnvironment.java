package dev.palisade.cli.base;

import dev.palisade.cli.output.ResultStream;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;

/**
 * Everything that a command uses besides its arguments, so that tests can replace it.
 *
 * @param in standard input
 * @param out where results go
 * @param err where progress and errors go
 * @param terminalColumns width of the terminal that shows {@code out}; 0 if there is none
 * @param variables the environment variables
 * @param workingFolder relative paths start here
 */
public record CommandEnvironment(
    InputStream in,
    PrintStream out,
    PrintStream err,
    int terminalColumns,
    Map<String, String> variables,
    Path workingFolder) {
  /** The launcher sets this to the width of the terminal; 0 for none. */
  private static final String COLUMNS_PROPERTY = "palisade.columns";

  private static final int USUAL_COLUMNS = 80;

  /** Creates an environment with a terminal of the usual width, or without one. */
  public CommandEnvironment(
      InputStream in,
      PrintStream out,
      PrintStream err,
      boolean isTerminal,
      Map<String, String> variables,
      Path workingFolder) {
    this(in, out, err, isTerminal ? USUAL_COLUMNS : 0, variables, workingFolder);
  }

  /** The environment of this process. */
  public static CommandEnvironment ofThisProcess() {
    return new CommandEnvironment(
        System.in,
        new ResultStream(new FileOutputStream(FileDescriptor.out)),
        new PrintStream(System.err, true, StandardCharsets.UTF_8),
        columnsOfTerminal(),
        System.getenv(),
        Path.of("").toAbsolutePath());
  }

  /** Whether {@code out} is a terminal. */
  public boolean isTerminal() {
    return terminalColumns > 0;
  }

  /** The width in the variable COLUMNS; 0 if there is none. */
  public static int columnsAskedFor(Map<String, String> environment) {
    String columns = environment.getOrDefault("COLUMNS", "");
    return columns.matches("[1-9][0-9]{0,4}") ? Integer.parseInt(columns) : 0;
  }

  private static int columnsOfTerminal() {
    String told = System.getProperty(COLUMNS_PROPERTY);
    boolean isTerminal =
        told == null
            ? System.console() != null && System.console().isTerminal()
            : !told.equals("0");
    if (!isTerminal) {
      return 0;
    }
    int asked = columnsAskedFor(System.getenv());
    if (asked > 0) {
      return asked;
    }
    return told != null && told.matches("[1-9][0-9]{0,4}") ? Integer.parseInt(told) : USUAL_COLUMNS;
  }

  /** A path given by the user. */
  public Path path(String given) {
    return workingFolder.resolve(given).normalize();
  }

  /** Prompts on standard error, and returns whether the user types this phrase. */
  public boolean confirms(String prompt, String phrase) throws IOException {
    err.print(prompt);
    err.flush();
    String typed = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8)).readLine();
    return typed != null && typed.strip().equals(phrase);
  }
}
