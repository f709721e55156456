package dev.palisade.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.palisade.cli.Run;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.harness.internal.programs.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdCommandTest {
  @TempDir private Path folder = Path.of("");

  @Test
  void theVersionNamesTheApiAndPalisade() {
    Run run = Run.in(folder).with("ETCD_CONFIG_FILE", "absent").palisade("etcd", "-version");

    assertThat(run.out()).startsWith("etcd Version: 3.6.9\nThis is Palisade ");
  }

  @Test
  void aDryRunShowsTheSettingsAndWritesNothing() {
    Run run = Run.in(folder).palisade("etcd", "--debug", "--dry-run", "--max-wals", "5");

    assertThat(run.out().lines())
        .contains("log-level=debug", "data=" + folder.resolve("default.etcd"))
        .endsWith("# the data folder holds no data that this user can read");
    assertThat(run.err()).contains("ignoring flag --max-wals");
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void aDryRunReadsTheCertificates() {
    Run run =
        Run.in(folder)
            .palisade(
                "etcd",
                "--dry-run",
                "--listen-peer-urls=https://127.0.0.1:1",
                "--peer-cert-file=absent.crt",
                "--peer-key-file=absent.key");

    assertThat(run.exitCode()).isEqualTo(ExitCode.ERROR);
    assertThat(run.err()).contains("absent.");
  }

  @Test
  void oneDryRunNamesEveryProblemOnce() throws IOException {
    Files.writeString(
        folder.resolve("etcd.yml"),
        """
        nmae: a
        proxy: readonly
        max-txn-ops: many
        log-level: loud
        election-timeout: 70000
        heartbeat-interval: 500
        initial-cluster: other=http://localhost:2380
        listen-client-urls: https://127.0.0.1:1
        listen-peer-urls: https://127.0.0.1:2
        client-transport-security: {ca-file: a}
        peer-transport-security: {cert-file: absent.crt, key-file: absent.key}
        """);

    Run run =
        Run.in(folder)
            .palisade("etcd", "--dry-run", "--pasword", "secret", "--config-file=etcd.yml");

    assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err())
        .contains(
            "these 11 errors",
            "error: unknown flag --pasword",
            "'nmae'",
            "'proxy'",
            "'many'",
            "'loud'",
            "'70000'",
            "no member 'default'",
            "give --cert-file",
            "'ca-file'",
            "absent.crt",
            "absent.key")
        .doesNotContain("secret");
  }

  @Test
  void theOptionsOfOtherCommandsAreUnknownHere() {
    Run run = Run.in(folder).palisade("etcd", "--dry-run", "--timeout=5s");

    assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).startsWith("palisade: unknown flag --timeout;");
  }

  @Test
  void theHelpListsEveryFlagOfTheInstalledEtcd() throws IOException {
    assumeTrue(Programs.find("etcd").isPresent(), "etcd is not installed");
    Process etcd = new ProcessBuilder("etcd", "--help").redirectErrorStream(true).start();
    String help = new String(etcd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    List<String> flags =
        Pattern.compile("(?m)^\\s+(--[a-z0-9-]+)")
            .matcher(help)
            .results()
            .map(flag -> flag.group(1))
            .toList();

    assertThat(flags)
        .hasSizeGreaterThan(70)
        .isSubsetOf(Run.in(folder).palisade("etcd", "-h").out().split("[,\\s]+"));
  }
}
