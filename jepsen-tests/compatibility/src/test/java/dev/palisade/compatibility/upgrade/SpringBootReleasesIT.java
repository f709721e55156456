package dev.palisade.compatibility.upgrade;

import static dev.palisade.compatibility.upgrade.LeastVersions.OLDEST_FIRST;
import static dev.palisade.compatibility.upgrade.MixedCluster.TODAY;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.internal.processes.JavaProgram;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The starter and the client work with the libraries that a release of Spring Boot chooses. {@code
 * -Dpalisade.boot=4.0.5,4.1.1} tries other releases.
 */
@Tag("slow")
@Timeout(1_200) // The first run downloads the releases.
class SpringBootReleasesIT {
  /**
   * 4.0 manages only Netty, so 4.0.0 puts the oldest Netty under our gRPC. 4.1.0 has the oldest
   * gRPC and Protobuf. The last one is there for the newest versions.
   */
  private static final String RELEASES = "4.0.0,4.1.0,4.1.3";

  private static final Map<String, String> LIBRARIES =
      Map.of("Protobuf", "protobuf-java", "gRPC", "grpc-netty", "Netty", "netty-common");

  static Stream<String> releases() {
    return Stream.of(System.getProperty("palisade.boot", RELEASES).split(","));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("releases")
  void anApplicationPutsWatchesAndLocks(String boot, @TempDir Path folder) throws Exception {
    List<Path> jars = BootClassPath.resolve(boot, folder);
    for (Map.Entry<String, String> library : LIBRARIES.entrySet()) {
      String version = versionOf(jarOf(library.getValue(), jars));
      assertThat(OLDEST_FIRST.compare(version, LeastVersions.of(library.getKey())))
          .as("%s %s compared with the least version of the manual", library.getKey(), version)
          .isNotNegative();
    }
    assertThat(missingIn(jars)).as("what the class path lacks").isEmpty();
    try (MixedCluster cluster = new MixedCluster(1)) {
      cluster.processes().secure();
      cluster.startAll(TODAY);
      Subprocess.succeed(application(jars, cluster), Duration.ofMinutes(5));
    }
  }

  private static List<String> missingIn(List<Path> jars) throws IOException {
    List<Path> ours = jars.stream().filter(jar -> nameOf(jar).startsWith("palisade-")).toList();
    assertThat(ours).isNotEmpty();
    try (Linkage linkage = new Linkage(jars)) {
      List<String> missing =
          new ArrayList<>(linkage.missingFor(jarOf("grpc-netty", jars), "io/netty/"));
      for (Path jar : ours) {
        missing.addAll(linkage.missingFor(jar, ""));
      }
      return missing;
    }
  }

  private static ProcessBuilder application(List<Path> jars, MixedCluster cluster) {
    return new ProcessBuilder(
        JavaProgram.java(),
        "-Xmx256m",
        "-XX:TieredStopAtLevel=1",
        "-cp",
        Stream.concat(Stream.of(Path.of("target/test-classes")), jars.stream())
            .map(Path::toString)
            .collect(joining(File.pathSeparator)),
        BootProgram.class.getName(),
        "--palisade.endpoints=" + cluster.endpoint(1),
        "--palisade.tls=" + cluster.processes().tls().orElseThrow(),
        "--palisade.timeout=2m");
  }

  private static Path jarOf(String artifact, List<Path> jars) {
    return jars.stream()
        .filter(jar -> nameOf(jar).matches(artifact + "-\\d.*"))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no " + artifact + " in " + jars));
  }

  private static String versionOf(Path jar) {
    return nameOf(jar).replaceFirst("\\D+(\\d+(\\.\\d+)+).*", "$1");
  }

  private static String nameOf(Path jar) {
    return jar.getFileName().toString();
  }
}
