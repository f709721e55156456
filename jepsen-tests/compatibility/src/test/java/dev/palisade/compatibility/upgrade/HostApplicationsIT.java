package dev.palisade.compatibility.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.internal.processes.JavaProgram;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The client works in real applications, over TLS, or says which of their libraries is too old. */
@Tag("long")
@Timeout(900)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HostApplicationsIT {
  private final Path folder;
  private final MixedCluster cluster = new MixedCluster(1);

  HostApplicationsIT(@TempDir Path folder) throws IOException {
    this.folder = folder;
  }

  @BeforeAll
  @Timeout(900)
  void buildAndStart() throws Exception {
    HostApplications.buildIn(folder);
    cluster.processes().secure();
    cluster.startAll(MixedCluster.TODAY);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"shade", "assembly", "old-standalone"})
  void inOneJar(String application) throws Exception {
    assertWorks(java("-cp", jarOf(application), "example.Host"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"boot", "boot-standalone"})
  void inAJarOfSpringBoot(String application) throws Exception {
    assertWorks(java("-jar", jarOf(application)));
  }

  @Test
  void onTheModulePath() throws Exception {
    String main = "--module=example/example.Host";
    String ordinary = withLibraries("module", "module");

    assertWorks(java("-p", withLibraries("module", "standalone"), main));
    assertThat(java("-p", ordinary, main).output()).contains("--add-modules ALL-MODULE-PATH");
    assertWorks(java("-p", ordinary, "--add-modules", "ALL-MODULE-PATH", main));
  }

  @ParameterizedTest
  @CsvSource({"Protobuf, 3.25.5", "gRPC, 1.58.0", "Netty, 4.1.118"})
  void aLibraryThatIsTooOldIsNamedWithTheWayOut(String library, String version) throws Exception {
    String application = "old-" + library;

    assertThat(java("-cp", withLibraries(application, application), "example.Host").output())
        .contains(
            "needs %s %s or newer, but finds %s;"
                .formatted(library, LeastVersions.of(library), version),
            "palisade-client-standalone");
  }

  @Test
  void theStandaloneClientBringsNothingThatCanClash() throws IOException {
    List<Path> jars = StagedLibraries.classPath(folder.resolve("standalone"));
    assertThat(jars).hasSize(1);
    try (ZipFile jar = new ZipFile(jars.getFirst().toFile())) {
      assertThat(jar.stream().filter(entry -> !entry.isDirectory()).map(ZipEntry::getName))
          .allMatch(
              name -> name.matches("dev/palisade/.*|META-INF/(services/dev\\.palisade)?[^/]*"));
    }
    assertThat(Files.readString(folder.resolve("boot-standalone/class-path")))
        .doesNotContain("grpc", "netty", "protobuf");
    assertThat(Files.readString(folder.resolve("old-standalone/class-path")))
        .contains("protobuf-java-3.25.5", "grpc-core-1.58.0", "netty-common-4.1.118");
  }

  private static void assertWorks(Subprocess run) {
    assertThat(run.exitCode()).as(run.output()).isZero();
    assertThat(run.output()).contains("no transfer", "refused; the value is on time");
  }

  private String jarOf(String application) {
    return folder.resolve(application, "target/app.jar").toString();
  }

  private String withLibraries(String application, String libraries) throws IOException {
    return jarOf(application)
        + File.pathSeparator
        + Files.readString(folder.resolve(libraries, "class-path")).strip();
  }

  private Subprocess java(String... arguments) throws IOException, InterruptedException {
    ProcessBuilder java =
        new ProcessBuilder(JavaProgram.java(), "-Xmx256m", "-XX:TieredStopAtLevel=1");
    java.command().addAll(List.of(arguments));
    java.command().add(cluster.endpoint(1));
    java.command().add(cluster.processes().tls().orElseThrow().toString());
    return Subprocess.run(java, StagedLibraries.PATIENCE);
  }
}
