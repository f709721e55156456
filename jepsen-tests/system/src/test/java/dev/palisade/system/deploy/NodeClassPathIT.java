package dev.palisade.system.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.tools.attach.VirtualMachine;
import dev.palisade.cli.Repository;
import dev.palisade.cli.Run;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.local.FreePorts;
import dev.palisade.cli.local.ServerProgram;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** A node has the product on its class path, and nothing that only tests and tools need. */
@Timeout(400)
@Tag("long")
class NodeClassPathIT {
  private static final Path HOME =
      Path.of(System.getProperty("palisade.home", "../../kvstore/cli/target"));
  private static final String PRODUCT = HOME.resolve("lib/palisade-cli-server.jar").toString();

  /** The jars of this project that a node has, without their versions. */
  private static final List<String> MODULES =
      List.of(
          "palisade-cli",
          "palisade-cli-server",
          "palisade-client",
          "palisade-kvstore-backup",
          "palisade-kvstore-console",
          "palisade-kvstore-edge",
          "palisade-kvstore-etcd",
          "palisade-kvstore-migration",
          "palisade-kvstore-http",
          "palisade-kvstore-rocks",
          "palisade-kvstore-server",
          "palisade-kvstore-state",
          "palisade-processes",
          "palisade-proto",
          "palisade-proto-etcd",
          "palisade-raft-core",
          "palisade-raft-node",
          "palisade-tls");

  /** How the names of files begin that none of its jars may hold. */
  private static final List<String> LAB =
      List.of(
          "META-INF/services/dev.palisade.cli.base.CommandProvider",
          "dev/palisade/checker/",
          "dev/palisade/guards/",
          "dev/palisade/harness/",
          "dev/palisade/kv/model/",
          "dev/palisade/kv/state/store/MemoryStore",
          "dev/palisade/sim/",
          "org/h2/",
          "org/junit/");

  @TempDir private Path folder = Path.of("");

  /** Local clusters, the harness and palisade-test start their nodes with this command line. */
  @Test
  void theCommandLineOfANodeNamesOnlyTheProduct() throws IOException {
    assertIsTheProduct(classPathIn(ServerProgram.command()));
  }

  /** The compatibility tests rely on it. */
  @Test
  void theJarsInLibTogetherReachEveryTool() throws IOException {
    Set<Path> reached = new TreeSet<>();
    addWithAllThatItNames(HOME.resolve("lib/palisade-cli-tools.jar"), reached);
    try (Stream<Path> tools = Files.list(HOME.resolve("lib/tools"))) {
      assertThat(reached).map(Path::normalize).containsAll(tools.toList());
    }
  }

  @Test
  @Tag("slow")
  void aNodeThatTheLauncherStartsRunsWithOnlyTheProduct() throws Exception {
    List<Integer> ports = FreePorts.choose(2, ThreadLocalRandom.current());
    Process node =
        launcher(
                "--debug",
                "server",
                "--node-id=1",
                "--cluster-id=1",
                "--segment-bytes=1048576",
                "--data=" + folder.resolve("data"),
                "--members=1=127.0.0.1:%d,127.0.0.1:%d".formatted(ports.get(0), ports.get(1)))
            .start();
    try {
      Awaitility.await()
          .atMost(Duration.ofSeconds(60))
          .until(this::output, text -> text.contains("leads"));
      VirtualMachine jvm = VirtualMachine.attach(Long.toString(node.pid()));
      try {
        assertIsTheProduct(jvm.getSystemProperties().getProperty("java.class.path"));
      } finally {
        jvm.detach();
      }
    } finally {
      node.destroyForcibly().waitFor();
    }
  }

  @Test
  @Tag("slow")
  void theLauncherFindsTheServerBehindEveryOptionOfAllCommands() throws Exception {
    CommandLine root = Run.allCommands();
    for (OptionSpec option : root.getCommandSpec().options()) {
      if (option.usageHelp() || option.versionHelp()) {
        continue;
      }
      for (String name : option.names()) {
        String given = option.arity().max() == 0 ? name : name + " lock";
        assertThat(classPathFor(given + " server")).as(given).isEqualTo(PRODUCT);
        assertThat(classPathFor(name + "=x server")).as(name + "=x").isEqualTo(PRODUCT);
      }
    }
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(
      strings = {
        "put server x",
        "lock x -- server",
        "help server",
        "--help server",
        "--dir server sim",
        "--endpoints server demo zombie"
      })
  void theWordServerElsewhereLeavesACommandItsTools(String words) throws Exception {
    boolean hasOwnCache =
        words.matches("(put|lock|--help) .*") && Files.exists(HOME.resolve("commands.aot"));
    assertThat(classPathFor(words))
        .isEqualTo(
            (hasOwnCache ? HOME + "/commands.jar:" : "") + PRODUCT + ":" + HOME + "/lib/tools/*");
  }

  /** With {@code AOTMode=on}, a JVM that cannot use the cache does not start. */
  @ParameterizedTest
  @Tag("slow")
  @ValueSource(strings = {"server", "put", "sim"})
  void nodesAndCommandsUseTheWarmUpCache(String command) throws Exception {
    assumeTrue(Files.exists(HOME.resolve("palisade.aot")), "this build has skipped the warm-up");
    ProcessBuilder help = launcher(command, "--help");
    help.environment().put("PALISADE_JVM", "-XX:AOTMode=on -verbose:class");
    assertThat(help.start().waitFor()).isEqualTo(ExitCode.OK);
    assertThat(output().lines().filter(line -> line.contains(" dev.palisade.cli.Palisade ")))
        .singleElement()
        .asString()
        .endsWith("source: shared objects file");
  }

  @Test
  void theCommandsForKeysFindTheirParserInTheCache() throws Exception {
    assumeTrue(Files.exists(HOME.resolve("commands.aot")), "this build has skipped the warm-up");
    ProcessBuilder help = launcher("get", "--help");
    help.environment().put("PALISADE_JVM", "-XX:AOTMode=on -verbose:class");
    assertThat(help.start().waitFor()).isEqualTo(ExitCode.OK);
    assertThat(output())
        .contains(" picocli.CommandLine source: shared objects file", "Usage: palisade get");
  }

  @Test
  void lockFindsItsOwnClassesInTheCache() throws Exception {
    assumeTrue(Files.exists(HOME.resolve("commands.aot")), "this build has skipped the warm-up");
    ProcessBuilder help = launcher("lock", "--help");
    help.environment().put("PALISADE_JVM", "-XX:AOTMode=on -verbose:class");
    assertThat(help.start().waitFor()).isEqualTo(ExitCode.OK);
    assertThat(output()).contains(".watchdog.Libc source: shared objects file");
  }

  private static void assertIsTheProduct(String classPath) throws IOException {
    Set<Path> jars = new TreeSet<>();
    for (String entry : classPath.split(File.pathSeparator, -1)) {
      addWithAllThatItNames(Path.of(entry), jars);
    }
    assertThat(jars)
        .map(jar -> jar.getFileName().toString().replaceFirst("(-\\d.*)?\\.jar$", ""))
        .filteredOn(name -> name.startsWith("palisade-"))
        .containsExactlyInAnyOrderElementsOf(MODULES);
    for (Path jar : jars) {
      try (JarFile file = new JarFile(jar.toFile())) {
        assertThat(file.stream().filter(each -> !each.isDirectory()).map(JarEntry::getName))
            .as("files in %s", jar)
            .noneMatch(name -> LAB.stream().anyMatch(name::startsWith));
      }
    }
  }

  /** Follows {@code Class-Path} in manifests, as the JVM does. */
  private static void addWithAllThatItNames(Path jar, Set<Path> jars) throws IOException {
    if (!jars.add(jar)) {
      return;
    }
    try (JarFile file = new JarFile(jar.toFile())) {
      List<Path> named =
          Optional.ofNullable(file.getManifest())
              .map(manifest -> manifest.getMainAttributes().getValue(Attributes.Name.CLASS_PATH))
              .stream()
              .flatMap(names -> Stream.of(names.split(" +")))
              .map(jar::resolveSibling)
              .filter(Files::exists)
              .toList();
      for (Path each : named) {
        addWithAllThatItNames(each, jars);
      }
    }
  }

  /** What the launcher chooses for these words; its Java only prints its arguments. */
  private String classPathFor(String words) throws IOException, InterruptedException {
    Path jdk = folder.resolve("jdk");
    Files.createDirectories(jdk.resolve("bin"));
    Files.writeString(jdk.resolve("release"), "JAVA_VERSION=25\n");
    for (String program : List.of("bin/java", "bin/javac")) {
      Files.setPosixFilePermissions(
          Files.writeString(jdk.resolve(program), "#!/bin/sh\nprintf '%s\\n' \"$@\"\n"),
          PosixFilePermissions.fromString("rwx------"));
    }
    ProcessBuilder launcher = launcher(words.split(" "));
    launcher.environment().put("PALISADE_JAVA", jdk.toString());
    assertThat(launcher.start().waitFor()).isEqualTo(ExitCode.OK);
    return classPathIn(output().lines().toList());
  }

  private static String classPathIn(List<String> command) {
    assertThat(command).contains("-cp");
    return command.get(command.indexOf("-cp") + 1);
  }

  private ProcessBuilder launcher(String... words) {
    List<String> command = new ArrayList<>(List.of(Repository.launcher().toString()));
    command.addAll(List.of(words));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("output").toFile());
    builder.environment().put("PALISADE_BUILD", "never");
    builder.environment().put("PALISADE_JAVA", System.getProperty("java.home"));
    return builder;
  }

  private String output() throws IOException {
    return Files.readString(folder.resolve("output"));
  }
}
