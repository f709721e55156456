package dev.palisade.cli;

import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.Logging;
import dev.palisade.cli.local.ServerProgram;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.slf4j.helpers.NOP_FallbackServiceProvider;
import picocli.CommandLine;

/**
 * The part of the {@link WarmUp} that runs the commands for keys. They get a cache of their own,
 * since a JVM loads every class of its cache when it starts.
 */
public final class CommandWarmUp {
  private CommandWarmUp() {}

  /** The environment names the cluster. */
  public static void main(String[] args) {
    System.setProperty(
        "slf4j.provider", NOP_FallbackServiceProvider.class.getName()); // As the launcher does.
    Logging.silence();
    run(CommandEnvironment.ofThisProcess());
    Palisade.run(CommandEnvironment.ofThisProcess(), "--help");
    System.exit(ExitCode.OK);
  }

  /** Runs them in a process of their own. If that fails, they use the cache of the nodes. */
  static void record(Path cache, Map<String, String> variables) throws IOException {
    Files.deleteIfExists(cache);
    Path parser = cache.resolveSibling("commands.jar");
    String library =
        CommandLine.class.getProtectionDomain().getCodeSource().getLocation().toString();
    CacheableJar.copy(Path.of(URI.create(library)), parser);
    ProcessBuilder process =
        new ProcessBuilder(ServerProgram.recording(CommandWarmUp.class, cache, parser));
    process.environment().keySet().removeIf(name -> name.startsWith("PALISADE_"));
    process.environment().putAll(variables);
    process.inheritIO().start().onExit().join();
  }

  static void run(CommandEnvironment environment) {
    Palisade.run(environment, "put", "a", "1");
    Palisade.run(environment, "get", "a");
    Palisade.run(environment, "range", "-o", "json");
    Palisade.run(environment, "txn", "--if", "value(a) = 1", "--then", "del a");
    Palisade.run(environment, "del", "a", "-o", "table");
  }
}
