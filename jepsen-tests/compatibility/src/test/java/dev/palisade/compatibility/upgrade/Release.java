package dev.palisade.compatibility.upgrade;

import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.palisade.compatibility.NewestRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An earlier release, whose program is built from the history of this repository.
 *
 * <p>The build happens once. Its jars stay in {@code palisade/releases/COMMIT} below {@code
 * XDG_CACHE_HOME}, or {@code ~/.cache}; that folder appears by a rename, so it is whole or absent.
 * {@code -Dpalisade.release.NAME=CHECKOUT} names a checkout that is already built instead.
 *
 * @param name its folder in {@code released}
 */
record Release(String name) {
  private static final Path RELEASED = Path.of("released");
  private static final Path REPOSITORY = Path.of("../..");
  private static final String HOME_IN_CHECKOUT = "kvstore/cli/target";
  private static final Duration PATIENCE = Duration.ofMinutes(30);

  /** The release from which a cluster upgrades node by node. */
  static Release newest() throws IOException {
    return new Release(NewestRelease.folder().getFileName().toString());
  }

  /** The releases whose clusters stop for an upgrade, and need no conversion. */
  static List<Release> older() throws IOException {
    try (Stream<Path> all = Files.list(RELEASED)) {
      return all.filter(folder -> Files.isDirectory(folder.resolve("stored")))
          .sorted()
          .map(folder -> new Release(folder.getFileName().toString()))
          .filter(Predicate.not(newest()::equals))
          .toList();
    }
  }

  /**
   * Its program: {@code lib} has the jars, {@code native} has RocksDB. Skips the calling test if
   * the program must be built and the history lacks its commit.
   */
  Path home() throws IOException, InterruptedException {
    String checkout = System.getProperty(property());
    if (checkout != null) {
      Path home = Path.of(checkout, HOME_IN_CHECKOUT).toAbsolutePath();
      if (!Files.isDirectory(home.resolve("lib"))) {
        throw new IOException("%s names %s, which is not built".formatted(property(), checkout));
      }
      return home;
    }
    String commit = Files.readString(RELEASED.resolve(name).resolve("COMMIT")).strip();
    Path home = cache().resolve(commit);
    if (!Files.isDirectory(home)) {
      assumeInHistory(commit);
      build(commit, home);
    }
    Path server = home.resolve("lib/palisade-cli-server.jar");
    if (!Files.exists(server)) {
      nameAllJars(server);
    }
    return home;
  }

  @Override
  public String toString() {
    return name;
  }

  /** A local cluster starts its nodes from one jar that names the others; 0.1.0 has none. */
  private static void nameAllJars(Path jar) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    try (Stream<Path> jars = Files.list(jar.getParent())) {
      String names =
          jars.map(each -> each.getFileName().toString()).collect(Collectors.joining(" "));
      manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, names);
    }
    new JarOutputStream(Files.newOutputStream(jar), manifest).close();
  }

  private String property() {
    return "palisade.release." + name;
  }

  private void assumeInHistory(String commit) throws InterruptedException {
    String why =
        "release %s is built from commit %s, which git cannot find here; fetch the whole history, or name a built checkout with -D%s=FOLDER"
            .formatted(name, commit, property());
    try {
      ProcessBuilder find = in(REPOSITORY, "git", "cat-file", "-e", commit + "^{commit}");
      assumeTrue(Subprocess.run(find, PATIENCE).exitCode() == 0, why);
    } catch (IOException e) {
      abort(why + " (" + e.getMessage() + ")");
    }
  }

  private static void build(String commit, Path home) throws IOException, InterruptedException {
    Path work = Files.createTempDirectory(Files.createDirectories(cache()), "building-");
    try {
      String archive = work.resolve("sources.tar").toString();
      Subprocess.succeed(in(REPOSITORY, "git", "archive", "--output", archive, commit), PATIENCE);
      Subprocess.succeed(in(work, "tar", "-xf", archive), PATIENCE);
      Subprocess.succeed(maven(work), PATIENCE);
      Path kept = Files.createDirectory(work.resolve("kept"));
      for (String part : List.of("lib", "native")) {
        Files.move(work.resolve(HOME_IN_CHECKOUT).resolve(part), kept.resolve(part));
      }
      publish(kept, home);
    } finally {
      deleteTree(work);
    }
  }

  private static ProcessBuilder maven(Path checkout) {
    ProcessBuilder maven =
        in(
            checkout,
            "./mvnw",
            "-B",
            "-ntp",
            "--projects=kvstore/cli",
            "--also-make",
            "-DskipTests",
            "-Dformat.skip",
            "-Dlint.skip",
            "package");
    maven.environment().put("JAVA_HOME", System.getProperty("java.home"));
    return maven;
  }

  private static void publish(Path built, Path home) throws IOException {
    try {
      Files.move(built, home, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      if (!Files.isDirectory(home)) { // Otherwise another run was faster.
        throw e;
      }
    }
  }

  private static Path cache() {
    String given = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
    Path all =
        given.isEmpty() ? Path.of(System.getProperty("user.home"), ".cache") : Path.of(given);
    return all.resolve("palisade/releases").toAbsolutePath();
  }

  private static ProcessBuilder in(Path folder, String... command) {
    return new ProcessBuilder(command).directory(folder.toFile());
  }

  private static void deleteTree(Path root) throws IOException {
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }
}
