package dev.palisade.system.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.palisade.cli.Repository;
import dev.palisade.cli.Run;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.local.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The launcher, run as a user would; it builds nothing here, because the build runs this test. */
@Timeout(60)
@Tag("slow")
class LauncherIT {
  private static final Path SCRIPT = Repository.launcher();

  @TempDir private Path folder = Path.of("");

  @Test
  void worksFromAnyFolderThroughALinkWithAnOldJavaOnThePath() throws Exception {
    Path oldJava = fakeJdk(folder.resolve("old"), "17.0.9");
    Path link = Files.createSymbolicLink(folder.resolve("pal"), SCRIPT);
    Run run =
        launch(Map.of("JAVA_HOME", oldJava.toString()), oldJava, link.toString(), "--version");
    Files.delete(link);
    assertEquals("", run.err());
    assertEquals(ExitCode.OK, run.exitCode());
    assertTrue(run.out().startsWith("palisade "), run::out);
  }

  @Test
  void javaHomeComesFirstWhenItIsNewEnough() throws Exception {
    Path own = Path.of(System.getProperty("java.home"));
    Run run =
        launch(
            Map.of("JAVA_HOME", own.toString(), "PALISADE_JDK_PLACES", ""),
            own,
            SCRIPT.toString(),
            "--version");
    assertEquals(ExitCode.OK, run.exitCode(), run::err);
  }

  @Test
  void withoutAJdkThatIsNewEnoughItSaysWhatToInstall() throws Exception {
    Path oldJava = fakeJdk(folder.resolve("old"), "17.0.9");
    Run run =
        launch(
            Map.of("JAVA_HOME", oldJava.toString(), "PALISADE_JDK_PLACES", oldJava.toString()),
            oldJava,
            SCRIPT.toString(),
            "--version");
    assertEquals(ExitCode.ERROR, run.exitCode());
    assertTrue(run.err().startsWith("palisade: found no JDK 25 or newer"), run::err);
    assertEquals(1, run.err().lines().count(), run::err);
  }

  /** JDK 27 does not start with six of them on two processors. */
  @ParameterizedTest
  @CsvSource({"25.0.1, true", "26, true", "27.0.1, false"})
  void aServerChoosesItsCompilerThreadsOnlyWhereTheJdkAllowsAnyNumber(
      String version, boolean chooses) throws Exception {
    Path jdk = fakeJdk(folder.resolve("jdk"), version);
    Files.writeString(
        jdk.resolve("bin/java"),
        "#!/bin/sh\nfor each; do case $each in @*) cat \"${each#@}\" ;; esac; done\n");
    Run run = launch(Map.of("PALISADE_JAVA", jdk.toString()), jdk, SCRIPT.toString(), "server");
    assertTrue(run.out().contains("-XX:+UseG1GC"), run::err);
    assertEquals(chooses, run.out().contains("-XX:CICompilerCount"));
  }

  @Test
  void aWrongPalisadeJavaIsNamed() throws Exception {
    Run run =
        launch(
            Map.of("PALISADE_JAVA", "/nowhere"),
            Path.of(System.getProperty("java.home")),
            SCRIPT.toString(),
            "--version");
    assertEquals(ExitCode.ERROR, run.exitCode());
    assertTrue(run.err().contains("PALISADE_JAVA is '/nowhere'"), run::err);
  }

  @Test
  void noWarningOfTheJvmIsSeenAndExitCodesComeThrough() throws Exception {
    Path home = Path.of(System.getProperty("java.home"));
    Run run =
        launch(
            Map.of(),
            home,
            SCRIPT.toString(),
            "status",
            "--endpoints=127.0.0.1:1",
            "--timeout=500ms");
    assertEquals(ExitCode.UNHEALTHY, run.exitCode());
    assertEquals(
        "palisade: unhealthy: no leader; 1 of 1 nodes not reachable: 127.0.0.1:1\n", run.err());
  }

  @Test
  void aServerAcceptsAHeapBelowItsInitialOne() throws Exception {
    Path home = Path.of(System.getProperty("java.home"));
    Map<String, String> small = Map.of("PALISADE_JVM", "-Xmx200m");
    Run run = launch(small, home, SCRIPT.toString(), "server", "--help");
    assertEquals(ExitCode.OK, run.exitCode(), run::out);
  }

  @Test
  void theMemoryOfAServerFollowsFromOneSetting() throws Exception {
    Path home = Path.of(System.getProperty("java.home"));
    Map<String, String> twoGiB =
        Map.of("PALISADE_MEMORY", "2g", "PALISADE_JVM", "-XX:+PrintCommandLineFlags");
    Run run = launch(twoGiB, home, SCRIPT.toString(), "server", "--help");
    assertEquals(ExitCode.OK, run.exitCode(), run::err);
    // 384 and 104 MiB at 640m, and seven tenths and a tenth of the 1,408 MiB beyond that.
    assertTrue(run.out().contains("-XX:MaxHeapSize=" + (1368L << 20)), run::out);
    assertTrue(run.out().contains("-XX:MaxDirectMemorySize=" + (244L << 20)), run::out);
    assertTrue(run.out().contains("-XX:MaxNewSize=" + (181L << 20)), run::out);
    Run small =
        launch(Map.of("PALISADE_MEMORY", "300m"), home, SCRIPT.toString(), "server", "--help");
    assertEquals(
        "palisade: PALISADE_MEMORY is '300m', but a server needs at least 384m\n", small.err());
  }

  @Test
  void aNodeSurvivesTheSignalThatRenewersOfCertificatesSend() throws Exception {
    List<Integer> ports = FreePorts.choose(2, ThreadLocalRandom.current());
    Path log = folder.resolve("log");
    ProcessBuilder builder =
        new ProcessBuilder(
                SCRIPT.toString(),
                "server",
                "--node-id=1",
                "--cluster-id=1",
                "--segment-bytes=1048576",
                "--data=" + folder.resolve("data"),
                "--members=1=127.0.0.1:%d,127.0.0.1:%d".formatted(ports.get(0), ports.get(1)))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().put("PALISADE_BUILD", "never");
    Process node = builder.start();
    try {
      Awaitility.await()
          .atMost(Duration.ofSeconds(40))
          .until(() -> Files.readString(log), text -> text.contains("leads"));
      assertEquals(
          0, new ProcessBuilder("/bin/sh", "-c", "kill -HUP " + node.pid()).start().waitFor());
      Run put = Run.in(folder).palisade("put", "a", "1", "--endpoints=127.0.0.1:" + ports.get(1));
      assertEquals(ExitCode.OK, put.exitCode(), put::err);
    } finally {
      node.destroy();
    }
    assertEquals(143, node.waitFor(), "SIGTERM ended it, not SIGHUP");
  }

  private Run launch(Map<String, String> environment, Path java, String... command)
      throws IOException, InterruptedException {
    Path out = folder.resolve("out");
    Path err = folder.resolve("err");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    builder.environment().keySet().removeIf(name -> name.contains("JAVA"));
    builder.environment().put("PATH", java.resolve("bin") + ":/usr/bin:/bin");
    builder.environment().put("CI", "true");
    builder.environment().put("PALISADE_BUILD", "never");
    builder.environment().putIfAbsent("PALISADE_JDK_PLACES", System.getProperty("java.home"));
    builder.environment().putAll(environment);
    Process process = builder.start();
    assertTrue(process.waitFor(30, TimeUnit.SECONDS), "the launcher ends");
    return new Run(
        process.exitValue(),
        Files.readString(out, StandardCharsets.UTF_8),
        Files.readString(err, StandardCharsets.UTF_8));
  }

  /** A folder that looks like a JDK of a version; its java must never be run. */
  private static Path fakeJdk(Path home, String version) throws IOException {
    Files.createDirectories(home.resolve("bin"));
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    for (String program : new String[] {"java", "javac"}) {
      Path file = home.resolve("bin").resolve(program);
      Files.writeString(file, "#!/bin/sh\necho 'the old java was run' >&2\nexit 99\n");
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    return home;
  }
}
