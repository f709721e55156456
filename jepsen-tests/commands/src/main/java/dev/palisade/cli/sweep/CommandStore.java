package dev.palisade.cli.sweep;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** A store through its command. This class has the words that both systems share. */
abstract class CommandStore implements Store {
  private final List<String> program;
  private final Map<String, String> variables;
  private final Set<Process> running = ConcurrentHashMap.newKeySet();

  /**
   * @param variables replace those of this process that would configure the program
   */
  CommandStore(String program, List<String> endpoints, Map<String, String> variables) {
    this.program = List.of(program, "--endpoints=" + String.join(",", endpoints));
    this.variables = variables;
  }

  @Override
  public void put(String key, String value) throws Exception {
    run("put", key, value);
  }

  @Override
  public void delete(String prefix) throws Exception {
    run("del", "--prefix", prefix);
  }

  @Override
  public void lead(String election) throws Exception {
    try (Events elected = follow("", "elect", election, "candidate")) {
      elected.await(1);
    }
  }

  @Override
  public void backUp(Path file) throws Exception {
    run("snapshot", "save", file.toString());
  }

  /** Returns what the command has printed. */
  final String run(String... words) throws IOException, InterruptedException {
    return runWithInput("", words);
  }

  final String runWithInput(String input, String... words)
      throws IOException, InterruptedException {
    Process process = start(words);
    try (Writer in = process.outputWriter(StandardCharsets.UTF_8)) {
      in.write(input);
    }
    String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    String err = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(
          "'%s' ended with %d: %s".formatted(words[0], process.exitValue(), err.strip()));
    }
    return out;
  }

  /** Starts a command that runs until it is closed. Each line with this text is a change. */
  final Events follow(String text, String... words) throws IOException {
    Process process = start(words);
    BufferedReader lines = process.inputReader(StandardCharsets.UTF_8);
    return new Events() {
      @Override
      public void await(int changes) throws IOException {
        int seen = 0;
        while (seen < changes) {
          String line = lines.readLine();
          if (line == null) {
            throw new IOException("'%s' ended after %d changes".formatted(words[0], seen));
          }
          seen += line.contains(text) ? 1 : 0;
        }
      }

      @Override
      public void close() {
        process.toHandle().destroy(); // Unlike Process.destroy, this leaves its output open.
        process.onExit().join();
      }
    };
  }

  static long count(String text, String output) {
    return Pattern.compile(text, Pattern.LITERAL).matcher(output).results().count();
  }

  private Process start(String... words) throws IOException {
    List<String> command = new ArrayList<>(program);
    command.addAll(List.of(words));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().keySet().removeIf(name -> name.matches("(PALISADE|ETCDCTL)_.*"));
    builder.environment().putAll(variables);
    Process process = builder.start();
    running.add(process);
    var _ = process.onExit().thenAccept(running::remove);
    return process;
  }

  @Override
  public void close() {
    running.forEach(Process::destroyForcibly);
  }
}
