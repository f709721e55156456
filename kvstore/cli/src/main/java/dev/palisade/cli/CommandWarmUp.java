package dev.palisade.cli;

import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.Logging;
import dev.palisade.cli.local.ServerProgram;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.slf4j.helpers.NOP_FallbackServiceProvider;
import picocli.CommandLine;

/**
 * The part of the {@link WarmUp} that runs the commands for keys, locks and backups. They get a
 * cache of their own, since a JVM loads every class of its cache when it starts.
 */
public final class CommandWarmUp {
  private CommandWarmUp() {}

  /** The environment names the cluster. */
  public static void main(String[] args) throws IOException {
    System.setProperty(
        "slf4j.provider", NOP_FallbackServiceProvider.class.getName()); // As the launcher does.
    Logging.silence();
    run(CommandEnvironment.ofThisProcess());
    runTheLessUsual(CommandEnvironment.ofThisProcess());
    Palisade.main(new String[] {"--help"}); // It ends the process.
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

  /** Not beside nodes, because {@code lock} changes the signals and the files of its process. */
  private static void runTheLessUsual(CommandEnvironment environment) throws IOException {
    byte[] pair = "{\"key\":\"b\",\"value\":\"1\"}\n".getBytes(StandardCharsets.UTF_8);
    CommandEnvironment withPair =
        new CommandEnvironment(
            new ByteArrayInputStream(pair),
            environment.out(),
            environment.err(),
            false,
            environment.variables(),
            environment.workingFolder());
    // Without that change, the watch would never end.
    if (Palisade.run(withPair, "import") == ExitCode.OK) {
      Palisade.run(environment, "watch", "b", "--from=1", "--limit=1");
    }
    Palisade.run(environment, "export");
    Palisade.run(environment, "lease", "grant", "1s");
    Palisade.run(environment, "fence", "grant", "e");
    Palisade.run(environment, "elect", "e");
    Palisade.run(environment, "lock", "l", "--wait=10s", "--", "true");
    Path backup = Files.createTempFile("palisade-", ".backup");
    Palisade.run(environment, "snapshot", "save", "--force", backup.toString());
    Files.delete(backup);
  }
}
