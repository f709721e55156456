package dev.palisade.compatibility.stored;

import dev.palisade.cli.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The {@code palisade} command of a built checkout.
 *
 * @param folder in which they run; relative paths start here
 * @param isLoaded whether this JVM has its classes; only its nodes then need processes
 */
record Program(Path checkout, Path folder, boolean isLoaded) {
  private static final long MOST_SECONDS = 300;

  /** How a command ended. */
  record Ended(int exitCode, String out, String err) {}

  Program(Path checkout, Path folder) {
    this(checkout, folder, false);
  }

  static Program today(Path folder) {
    return new Program(Path.of("../..").toAbsolutePath().normalize(), folder, true);
  }

  /** Runs a command, given as words with spaces between them. */
  Ended run(String command) throws IOException, InterruptedException {
    if (isLoaded) {
      Run run = Run.in(folder).palisade(command.split(" "));
      return new Ended(run.exitCode(), run.out(), run.err());
    }
    Path out = Files.createTempFile("palisade", ".out");
    Path err = Files.createTempFile("palisade", ".err");
    Process process =
        builder(command).redirectOutput(out.toFile()).redirectError(err.toFile()).start();
    try {
      if (!process.waitFor(MOST_SECONDS, TimeUnit.SECONDS)) {
        throw new IOException("'%s' did not end within %d s".formatted(command, MOST_SECONDS));
      }
      return new Ended(process.exitValue(), Files.readString(out), Files.readString(err));
    } finally {
      process.destroyForcibly();
      Files.delete(out);
      Files.delete(err);
    }
  }

  /** Runs a command that must succeed, and returns its output. */
  String require(String command) throws IOException, InterruptedException {
    Ended ended = run(command);
    if (ended.exitCode() != 0) {
      throw new IOException("'%s' failed: %s".formatted(command, ended));
    }
    return ended.out();
  }

  /** The same for a command that calls a node as the administrator. */
  String asAdmin(Address node, String command) throws IOException, InterruptedException {
    return as(Wire.ADMIN, node, command);
  }

  /** The same with a token or NAME:PASSWORD. */
  String as(String secret, Address node, String command) throws IOException, InterruptedException {
    Path login = Files.writeString(Files.createTempFile("palisade", ".login"), secret);
    try {
      return require(
          "%s --endpoints %s --login %s --timeout 60s".formatted(command, node.clients(), login));
    } finally {
      Files.delete(login);
    }
  }

  ProcessBuilder builder(String command) {
    List<String> words = new ArrayList<>(List.of(checkout.resolve("scripts/palisade").toString()));
    words.addAll(List.of(command.split(" ")));
    ProcessBuilder builder = new ProcessBuilder(words).directory(folder.toFile());
    // A setting in the environment would win over the settings file.
    builder.environment().keySet().removeIf(name -> name.matches("PALISADE_(?!JVM$).*"));
    builder.environment().put("PALISADE_BUILD", "never");
    builder.environment().put("PALISADE_JAVA", System.getProperty("java.home"));
    return builder;
  }
}
