package dev.palisade.compatibility.stored;

import dev.palisade.raft.runtime.LoopbackPorts;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Freezes the stored data of a release: {@code RecordRelease BUILT_CHECKOUT OUTPUT_FOLDER}. It
 * starts {@link Recording} with the jars of that checkout, so that every recorded result is the
 * release's own. Only test classes come from today's build.
 */
public final class RecordRelease {
  /** RocksDB writes the host name into its tables, and so into backups. */
  private static final List<String> UNDER_NEUTRAL_HOST_NAME =
      List.of(
          "unshare",
          "--user",
          "--map-root-user",
          "--uts",
          "sh",
          "-c",
          "hostname localhost && exec \"$@\"",
          "sh");

  private RecordRelease() {}

  /** Exits with 0 if the output folder, which must be empty or missing, is complete. */
  public static void main(String[] args)
      throws IOException, InterruptedException, URISyntaxException {
    if (args.length != 2) {
      exitWithUsage("expected the arguments BUILT_CHECKOUT OUTPUT_FOLDER");
    }
    Path checkout = Path.of(args[0]).toAbsolutePath();
    Path output = Path.of(args[1]).toAbsolutePath();
    Path built = checkout.resolve("kvstore/cli/target");
    if (!Files.isDirectory(built.resolve("lib"))) {
      exitWithUsage(checkout + " is not built; run './mvnw -DskipTests package' there");
    }
    try (Stream<Path> files = Files.list(Files.createDirectories(output))) {
      if (files.findAny().isPresent()) {
        exitWithUsage(output + " is not empty; the fixtures of a release never change");
      }
    }
    List<String> command = new ArrayList<>();
    if (canHideHostName()) {
      command.addAll(UNDER_NEUTRAL_HOST_NAME);
    } else {
      System.err.println("'unshare' does not work here: the fixtures will contain the host name");
    }
    String classPath =
        String.join(
            File.pathSeparator,
            locationOf(RecordRelease.class),
            built.resolve("lib") + File.separator + "*",
            locationOf(LoopbackPorts.class));
    command.addAll(
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-cp",
            classPath,
            RecordRelease.class.getPackageName() + ".Recording",
            checkout.toString(),
            output.toString()));
    System.exit(new ProcessBuilder(command).inheritIO().start().waitFor());
  }

  private static String locationOf(Class<?> type) throws URISyntaxException {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
  }

  private static boolean canHideHostName() throws InterruptedException {
    List<String> trial = new ArrayList<>(UNDER_NEUTRAL_HOST_NAME);
    trial.add("true");
    try {
      return new ProcessBuilder(trial).start().waitFor() == 0;
    } catch (IOException _) {
      return false;
    }
  }

  private static void exitWithUsage(String message) {
    System.err.println("RecordRelease: " + message);
    System.exit(2);
  }
}
