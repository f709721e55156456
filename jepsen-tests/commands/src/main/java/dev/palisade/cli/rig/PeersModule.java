package dev.palisade.cli.rig;

import com.google.common.base.Throwables;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.Reasons;
import dev.palisade.cli.local.ServerProgram;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The module {@code jepsen-tests/peers} of the repository that this command was built in: drivers
 * of ZooKeeper and RheaKV, and their jars. Maven builds it when it is first needed.
 */
public final class PeersModule {
  private static final String MODULE = "jepsen-tests/peers";
  private static final List<String> BUILD =
      List.of(
          "./mvnw",
          "-B",
          "-ntp",
          "-Ppeers",
          "-pl",
          MODULE,
          "-DskipTests",
          "-Dformat.skip",
          "package");

  /** The sources of the module. */
  private static final List<String> INPUTS =
      List.of(
          "pom.xml",
          MODULE + "/pom.xml",
          MODULE + "/src",
          "kvstore/cli/src/main/java/dev/palisade/cli/bench",
          "jepsen-tests/commands/src/main/java/dev/palisade/cli/driver",
          "jepsen-tests/commands/src/main/java/dev/palisade/cli/sweep/Store.java");

  private final Path root;

  private PeersModule(Path root) {
    this.root = root;
  }

  /** The module; empty when this command does not run from its repository. */
  public static Optional<PeersModule> find() {
    @Nullable String home = System.getProperty("palisade.home");
    if (home == null) {
      return Optional.empty();
    }
    Path root = Path.of(home).toAbsolutePath().resolve("../../..").normalize();
    return Files.isExecutable(root.resolve("mvnw"))
            && Files.exists(root.resolve(MODULE).resolve("pom.xml"))
        ? Optional.of(new PeersModule(root))
        : Optional.empty();
  }

  /** Builds the module if that is needed, and says why its drivers cannot run. */
  public static Optional<String> whyUnusable(Optional<PeersModule> module, GlobalOptions options)
      throws IOException, InterruptedException {
    if (module.isEmpty()) {
      return Optional.of(
          "its driver is built from the sources of Palisade, but this command does not run from"
              + " them; run ./scripts/palisade in the repository");
    }
    if (!module.get().needsBuild()) {
      return Optional.empty();
    }
    options.progress("fetching the peers and building their drivers …");
    return module.get().build();
  }

  /** Whether there is no build, or a source is newer than it. */
  private boolean needsBuild() throws IOException {
    Path jar = lib().resolve("palisade-peers.jar");
    if (!Files.exists(jar)) {
      return true;
    }
    FileTime built = Files.getLastModifiedTime(jar);
    for (String input : INPUTS) {
      try (Stream<Path> files = Files.walk(root.resolve(input))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          if (Files.getLastModifiedTime(file).compareTo(built) > 0) {
            return true;
          }
        }
      }
    }
    return false;
  }

  /** Builds it, which fetches the peers; returns the error, if there was one. */
  private Optional<String> build() throws InterruptedException {
    Path log = root.resolve(MODULE).resolve("target").resolve("build.log");
    try {
      Files.createDirectories(log.getParent());
      ProcessBuilder maven =
          new ProcessBuilder(BUILD)
              .directory(root.toFile())
              .redirectInput(new File("/dev/null"))
              .redirectErrorStream(true)
              .redirectOutput(log.toFile());
      maven.environment().put("JAVA_HOME", System.getProperty("java.home"));
      int exitCode = maven.start().waitFor();
      return exitCode == 0
          ? Optional.empty()
          : Optional.of(
              "Maven could not fetch or build its driver (%s; log: %s)"
                  .formatted(firstError(log), log));
    } catch (IOException e) {
      return Optional.of("Maven could not build its driver: " + Reasons.of(e));
    }
  }

  /** Maven's first error, or the last line if Maven itself did not start. */
  private static String firstError(Path log) throws IOException {
    List<String> lines =
        new String(Files.readAllBytes(log), StandardCharsets.UTF_8)
            .lines()
            .filter(line -> !line.isBlank())
            .toList();
    return lines.stream()
        .filter(line -> line.startsWith("[ERROR] "))
        .map(line -> line.substring("[ERROR] ".length()).strip())
        .findFirst()
        .orElse(lines.isEmpty() ? "no reason given" : lines.getLast().strip());
  }

  /**
   * The command line of a driver, without its plan.
   *
   * @param options of its JVM, in addition to those of every load generator
   */
  public List<String> driver(String main, List<String> options, List<String> endpoints)
      throws IOException {
    List<String> command = new ArrayList<>(ServerProgram.loading(classPath(), options, main));
    command.add(String.join(",", endpoints));
    return command;
  }

  /** Loads a client of the module into this process, whose own libraries come first. */
  public <T> T connect(String className, Class<T> type, List<String> endpoints) throws IOException {
    List<URL> jars = new ArrayList<>();
    try (Stream<Path> files = Files.list(lib())) {
      for (Path jar : files.toList()) {
        jars.add(jar.toUri().toURL());
      }
    }
    try {
      return new URLClassLoader(jars.toArray(URL[]::new), type.getClassLoader())
          .loadClass(className)
          .asSubclass(type)
          .getConstructor(String.class)
          .newInstance(String.join(",", endpoints));
    } catch (ReflectiveOperationException e) {
      throw new IOException("cannot start " + className + ": " + Throwables.getRootCause(e), e);
    }
  }

  /** Class path of drivers and servers. */
  public String classPath() {
    return lib() + "/*";
  }

  /** The version of a library; "unknown" before the build. */
  public String version(String library) {
    try (Stream<Path> jars = Files.list(lib())) {
      return jars.map(jar -> jar.getFileName().toString())
          .filter(name -> name.matches(library + "-[0-9].*\\.jar"))
          .map(name -> name.substring(library.length() + 1, name.length() - ".jar".length()))
          .findFirst()
          .orElse("unknown");
    } catch (IOException e) {
      return "unknown";
    }
  }

  private Path lib() {
    return root.resolve(MODULE).resolve("target").resolve("lib");
  }
}
