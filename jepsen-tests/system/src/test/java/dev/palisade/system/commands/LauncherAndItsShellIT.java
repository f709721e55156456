package dev.palisade.system.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Repository;
import dev.palisade.cli.Run;
import dev.palisade.cli.local.ClusterFile;
import dev.palisade.system.ProcessCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The real command among what else a user's machine has: options, pipes and other programs. */
@Timeout(300)
@ResourceLock(ProcessCluster.SHARED)
@Tag("long")
class LauncherAndItsShellIT {
  @TempDir private Path folder = Path.of("");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          JAVA_TOOL_OPTIONS | -XX:+UseG1GC -Dkept=1 -XX:+UseConcMarkSweepGC -Xss2m | -Dkept=1 -Xss2m
          JAVA_TOOL_OPTIONS | -javaagent:gone.jar -Dkept="a -b" -Djava.security.manager | -Dkept="a -b"
          _JAVA_OPTIONS     | -Xms512m -Djavax.net.ssl.trustStore=t | -Djavax.net.ssl.trustStore=t
          _JAVA_OPTIONS     | -Xms512m -Xmx1g | -Xms512m -Xmx1g
          JDK_JAVA_OPTIONS  | --add-modules gone --add-modules java.sql | --add-modules java.sql
          """)
  void optionsForOtherProgramsStopNothingAndReachTheCommandUnderALock(
      String variable, String given, String kept) throws Exception {
    Run run = shell("palisade lock options -- printenv " + variable, Map.of(variable, given));

    assertThat(Run.ok(run)).isEqualTo(given + "\n");
    assertThat(run.err()).contains("Picked up " + variable + ": " + kept + "\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"top", "top locks"})
  void aViewEndsWithItsPipe(String view) throws Exception {
    Run run =
        shell("{ palisade " + view + " --interval 100ms; echo $? >&2; } | head -n 1", Map.of());

    assertThat(run.out()).hasLineCount(1);
    assertThat(run.err()).isEqualTo("1\n");
  }

  @Test
  void aScriptUnderAnEtcdLockProvesItOnlyMeanwhile() throws Exception {
    String script =
        """
        palisade fence protect of-script/ --lock-key locks/script --require-revision >/dev/null
        fence=$(palisade lock --etcd locks/script -- sh -c \\
          'palisade put of-script/a held --fence "$PALISADE_FENCE" >/dev/null; echo "$PALISADE_FENCE"')
        palisade put of-script/a late --fence "$fence"
        echo "$? $(palisade get of-script/a)"
        palisade fence unprotect of-script/ >/dev/null
        """;

    assertThat(Run.ok(shell(script, Map.of()))).isEqualTo("6 held\n");
  }

  @Test
  void aLocalClusterSaysWhatToDoAboutATakenPort() throws Exception {
    try (ProcessCluster own = ProcessCluster.create(1)) {
      ClusterFile.Node node = own.cluster().file().node(1);
      try (ServerSocket other =
          new ServerSocket(node.clientPort(), 1, InetAddress.getLoopbackAddress())) {
        Run run = Run.in(folder).palisade("cluster", "up", "--dir=" + own.cluster().folder());

        assertThat(run.err())
            .contains("port " + other.getLocalPort() + " is in use", "cluster down --wipe")
            .doesNotContain("choose another port");
      }
    }
  }

  private Run shell(String script, Map<String, String> variables)
      throws IOException, InterruptedException {
    Path out = folder.resolve("out");
    Path err = folder.resolve("err");
    ProcessBuilder shell =
        new ProcessBuilder("/bin/sh", "-c", script)
            .directory(folder.toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    Map<String, String> environment = shell.environment();
    environment.keySet().removeIf(name -> name.contains("JAVA"));
    environment.put("PATH", Repository.root().resolve("scripts") + ":" + System.getenv("PATH"));
    environment.put("PALISADE_JAVA", System.getProperty("java.home"));
    environment.put("PALISADE_BUILD", "never");
    environment.put("PALISADE_ENDPOINTS", String.join(",", ProcessCluster.shared().endpoints()));
    environment.putAll(variables);
    Process process = shell.start();
    try {
      return new Run(process.waitFor(), Files.readString(out), Files.readString(err));
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
