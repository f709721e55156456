package dev.palisade.compatibility.upgrade;

import static dev.palisade.compatibility.upgrade.LeastVersions.find;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The class path that Maven gives an application with Spring Boot's parent and today's starter.
 * Today's libraries come from a temporary repository, so nothing is installed.
 */
final class BootClassPath {
  private static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  /** No local repository has this version, so an earlier installation cannot win. */
  private static final String VERSION = "0-under-test";

  /** The starter and what it depends on. */
  private static final List<String> MODULES =
      List.of(
          "proto",
          "raft/tls",
          "kvstore/client",
          "kvstore/client-micrometer",
          "kvstore/guards/spring",
          "kvstore/guards/boot");

  private static final String APPLICATION =
      """
      <project>
        <modelVersion>4.0.0</modelVersion>
        <parent>
          <groupId>org.springframework.boot</groupId>
          <artifactId>spring-boot-starter-parent</artifactId>
          <version>%s</version>
          <relativePath/>
        </parent>
        <groupId>example</groupId>
        <artifactId>application</artifactId>
        <dependencies>
          <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-starter-actuator</artifactId>
          </dependency>
          <dependency>
            <groupId>dev.palisade</groupId>
            <artifactId>palisade-spring-boot-starter</artifactId>
            <version>%s</version>
          </dependency>
        </dependencies>
      </project>
      """;

  private BootClassPath() {}

  /** The jars for a release of Spring Boot; some of them are in the empty folder given. */
  static List<Path> resolve(String boot, Path folder) throws IOException, InterruptedException {
    Path repository = folder.resolve("repository");
    stage(repository);
    Path pom = Files.writeString(folder.resolve("pom.xml"), APPLICATION.formatted(boot, VERSION));
    Path result = folder.resolve("class-path");
    String plugin =
        find("maven-dependency-plugin</artifactId>\\s*<version>(.+)<", CHECKOUT.resolve("pom.xml"));
    ProcessBuilder maven =
        new ProcessBuilder(
                "./mvnw",
                "-B",
                "-ntp",
                "--file=" + pom,
                "-Dmaven.repo.local.tail=" + repository,
                "-Dmdep.outputFile=" + result,
                "org.apache.maven.plugins:maven-dependency-plugin:" + plugin + ":build-classpath")
            .directory(CHECKOUT.toFile());
    maven.environment().put("JAVA_HOME", System.getProperty("java.home"));
    maven.environment().merge("MAVEN_OPTS", " -XX:TieredStopAtLevel=1", String::concat);
    Subprocess.succeed(maven, PATIENCE);
    return Stream.of(Files.readString(result).strip().split(File.pathSeparator))
        .map(Path::of)
        .toList();
  }

  private static void stage(Path repository) throws IOException {
    String built = find("<version>(.+)<", CHECKOUT.resolve("pom.xml"));
    stagePom(CHECKOUT, built, place(repository, "palisade-parent", "pom"));
    for (String name : MODULES) {
      Path module = CHECKOUT.resolve(name);
      String artifact = find("</parent>\\s*<artifactId>(.+)<", module.resolve("pom.xml"));
      stagePom(module, built, place(repository, artifact, "pom"));
      Files.copy(
          module.resolve("target/%s-%s.jar".formatted(artifact, built)),
          place(repository, artifact, "jar"));
    }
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
