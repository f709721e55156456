package dev.palisade.compatibility.upgrade;

import static dev.palisade.compatibility.upgrade.LeastVersions.find;
import static dev.palisade.compatibility.upgrade.StagedLibraries.CHECKOUT;
import static dev.palisade.compatibility.upgrade.StagedLibraries.VERSION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * An application that names only one of our libraries gets the server's Netty and Guava, not the
 * vulnerable ones of gRPC.
 */
@Timeout(900)
@Tag("long")
class ApplicationVersionsIT {
  private static final String WITHOUT_NETTY =
      "palisade-(proto.*|processes|checker|client-standalone)";

  private static final String POM =
      """
      <project>
        <modelVersion>4.0.0</modelVersion>
        <groupId>example</groupId><artifactId>%s</artifactId><version>1</version>
        %s
      </project>
      """;

  private static final String DEPENDENCY =
      """
      <dependencies><dependency>
        <groupId>dev.palisade</groupId><artifactId>%s</artifactId><version>%s</version>
      </dependency></dependencies>
      """;

  private static final String GRADLE_BUILD =
      """
      subprojects {
        apply plugin: 'java'
        repositories {
          exclusiveContent {
            forRepository { maven { url = rootProject.file('repository') } }
            filter { includeGroup 'dev.palisade' }
          }
          mavenCentral()
        }
        dependencies { implementation "dev.palisade:${project.name}:%s" }
        def jars = configurations.runtimeClasspath
        def result = file('class-path')
        tasks.register('resolve') { doLast { result.text = jars.asPath } }
      }
      """;

  @Test
  void withMaven(@TempDir Path folder) throws Exception {
    List<String> libraries = stage(folder);
    for (String library : libraries) {
      Files.writeString(
          folder.resolve(library, "pom.xml"),
          POM.formatted(library, DEPENDENCY.formatted(library, VERSION)));
    }
    String modules =
        "<packaging>pom</packaging><modules><module>%s</module></modules>"
            .formatted(String.join("</module><module>", libraries));
    Files.writeString(folder.resolve("pom.xml"), POM.formatted("all", modules));
    StagedLibraries.resolve(folder);
    assertVersionsOfTheServer(folder, libraries);
  }

  @Test
  @Tag("slow")
  void withGradle(@TempDir Path folder) throws Exception {
    assumeTrue(
        Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
            .anyMatch(each -> Files.isExecutable(Path.of(each, "gradle"))),
        "needs Gradle 9.1 or newer on the PATH");
    List<String> libraries = stage(folder);
    Files.writeString(
        folder.resolve("settings.gradle"), "include '" + String.join("', '", libraries) + "'");
    Files.writeString(folder.resolve("build.gradle"), GRADLE_BUILD.formatted(VERSION));
    Subprocess.succeed(
        new ProcessBuilder("gradle", "--no-daemon", "resolve").directory(folder.toFile()),
        StagedLibraries.PATIENCE);
    assertVersionsOfTheServer(folder, libraries);
  }

  /** The libraries that need Netty, each with an empty folder for its application. */
  private static List<String> stage(Path folder) throws IOException {
    List<String> libraries =
        StagedLibraries.stage(folder).stream()
            .filter(each -> !each.matches(WITHOUT_NETTY))
            .toList();
    for (String library : libraries) {
      Files.createDirectory(folder.resolve(library));
    }
    return libraries;
  }

  private static void assertVersionsOfTheServer(Path folder, List<String> libraries)
      throws IOException {
    for (String name : List.of("netty", "guava")) {
      String version = find("<" + name + ".version>(.+)<", CHECKOUT.resolve("pom.xml"));
      for (String library : libraries) {
        assertThat(StagedLibraries.classPath(folder.resolve(library)))
            .map(jar -> jar.getFileName().toString())
            .filteredOn(jar -> jar.startsWith(name + "-"))
            .as("%s of %s", name, library)
            .isNotEmpty()
            .allMatch(jar -> jar.contains("-" + version));
      }
    }
  }
}
