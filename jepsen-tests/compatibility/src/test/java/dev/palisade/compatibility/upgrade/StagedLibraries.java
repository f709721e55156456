package dev.palisade.compatibility.upgrade;

import static dev.palisade.compatibility.upgrade.LeastVersions.find;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Today's libraries in a temporary repository, for builds of applications. Nothing is installed.
 */
final class StagedLibraries {
  static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();
  static final Duration PATIENCE = Duration.ofMinutes(10);

  /** No local repository has this version, so an earlier installation cannot win. */
  static final String VERSION = "0-under-test";

  private static final List<String> MODULES =
      List.of(
          "proto",
          "proto/etcd",
          "raft/tls",
          "kvstore/client",
          "kvstore/client-micrometer",
          "kvstore/client-standalone",
          "kvstore/processes",
          "kvstore/recipes",
          "kvstore/guards/boot",
          "kvstore/guards/jdbc",
          "kvstore/guards/kafka",
          "kvstore/guards/objects",
          "kvstore/guards/requests",
          "kvstore/guards/shedlock",
          "kvstore/guards/spring",
          "jepsen-tests/checker",
          "jepsen-tests/harness",
          "jepsen-tests/junit");

  private StagedLibraries() {}

  /** Stages the libraries below this folder, and returns their names. */
  static List<String> stage(Path folder) throws IOException {
    Path repository = folder.resolve("repository");
    String built = find("<version>(.+)<", CHECKOUT.resolve("pom.xml"));
    stagePom(CHECKOUT, built, place(repository, "palisade-parent", "pom"));
    List<String> artifacts = new ArrayList<>();
    for (String name : MODULES) {
      Path module = CHECKOUT.resolve(name);
      String artifact = find("</parent>\\s*<artifactId>(.+)<", module.resolve("pom.xml"));
      stagePom(module, built, place(repository, artifact, "pom"));
      Files.createSymbolicLink(
          place(repository, artifact, "jar"),
          module.resolve("target/%s-%s.jar".formatted(artifact, built)));
      artifacts.add(artifact);
    }
    return artifacts;
  }

  /** Lets Maven resolve the project in the folder of {@link #stage}, and its modules. */
  static void resolve(Path folder) throws IOException, InterruptedException {
    String plugin =
        find("maven-dependency-plugin</artifactId>\\s*<version>(.+)<", CHECKOUT.resolve("pom.xml"));
    maven(
        folder,
        "-Dmdep.outputFile=class-path",
        "org.apache.maven.plugins:maven-dependency-plugin:" + plugin + ":build-classpath");
  }

  /** Runs a goal of the project in the folder of {@link #stage}. */
  static void maven(Path folder, String option, String goal)
      throws IOException, InterruptedException {
    ProcessBuilder maven =
        new ProcessBuilder(
                "./mvnw",
                "-B",
                "-ntp",
                "--file=" + folder.resolve("pom.xml"),
                "-Dmaven.repo.local.tail=" + folder.resolve("repository"),
                option,
                goal)
            .directory(CHECKOUT.toFile());
    maven.environment().put("JAVA_HOME", System.getProperty("java.home"));
    maven.environment().merge("MAVEN_OPTS", " -XX:TieredStopAtLevel=1", String::concat);
    Subprocess.succeed(maven, PATIENCE);
  }

  /** The jars of a project or module that was resolved. */
  static List<Path> classPath(Path project) throws IOException {
    return Stream.of(
            Files.readString(project.resolve("class-path")).strip().split(File.pathSeparator))
        .map(Path::of)
        .toList();
  }

  /** The first version in a pom is the project's own, or that of its parent. */
  private static void stagePom(Path module, String built, Path to) throws IOException {
    String pom = Files.readString(module.resolve("pom.xml"));
    Files.writeString(to, pom.replaceFirst("<version>\\Q" + built + "\\E", "<version>" + VERSION));
  }

  private static Path place(Path repository, String artifact, String type) throws IOException {
    return Files.createDirectories(repository.resolve("dev/palisade", artifact, VERSION))
        .resolve("%s-%s.%s".formatted(artifact, VERSION, type));
  }
}
