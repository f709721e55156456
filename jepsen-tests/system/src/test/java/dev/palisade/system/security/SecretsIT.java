package dev.palisade.system.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Run;
import dev.palisade.cli.base.ExitCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Puts secrets of every kind into a real cluster, and searches for them wherever others could find
 * them.
 */
@Timeout(600)
@Tag("slow")
class SecretsIT {
  private static final String PASSWORD = "planted-password-4711";
  private static final String BACKUP_KEY = "5ec2e7".repeat(10) + "4711";

  @TempDir private Path folder = Path.of("");

  /** By name. */
  private final Map<String, String> secrets = new LinkedHashMap<>();

  /** All that the commands wrote, by command. */
  private final Map<String, String> written = new LinkedHashMap<>();

  @AfterEach
  void stop() {
    Run.in(folder).palisade("cluster", "down", "--wipe");
  }

  @Test
  void noSecretIsInALogInTheListOfProcessesOrInTheOutputOfACommand() throws IOException {
    ok("cluster", "up", "--secure", "--nodes=1");
    plant();
    for (String format : List.of("-o=table", "-o=json")) {
      for (String login : List.of("--login=token", "--login=login")) {
        ok("auth", "who", login, format);
        fails("member", "list", "--login=wrong", format, "--debug");
        fails("put", "other", "1", login, format, "--debug");
      }
      ok("auth", "list", format);
      ok("status", format);
      ok("health", format);
      ok("snapshot", "save", "a.backup", "--force", "--key-file=backup.key", format);
      ok("snapshot", "verify", "a.backup", "--key-file=backup.key", format);
      fails("snapshot", "verify", "a.backup", "--key-file=login", format, "--debug");
      fails("snapshot", "verify", "a.backup", "--key-file=password", format, "--debug");
    }
    ok("snapshot", "verify", "a.backup", "--key-command=cat backup.key");
    fails("snapshot", "verify", "a.backup", "--key-command=cat backup.key; false", "--debug");
    fails("snapshot", "verify", "a.backup", "--key-command=cat password", "--debug");
    ok("debug", "bundle", "--file", "bundle.zip");
    assertNoSecretInBundle(folder.resolve("bundle.zip"));
    ok("audit", "show", ".palisade/node-1/data/audit");
    Files.writeString(folder.resolve(".palisade/certs/node-1/tls.key"), "damaged by this test");
    fails("get", "a", "--tls=.palisade/certs/node-1", "--debug");

    written.forEach(this::assertNoSecretIn);
    assertNoSecretIn("the list of processes", commandLines());
    String log = Files.readString(folder.resolve(".palisade/node-1/node.log"));
    assertThat(log).contains("serves the console, metrics and health checks at https://");
    assertNoSecretInFiles();
  }

  /** Each secret is in a file of its own, as the commands want it. */
  private void plant() throws IOException {
    secrets.put("the password", PASSWORD);
    secrets.put("the key of backups", BACKUP_KEY);
    Files.writeString(folder.resolve("password"), PASSWORD + "\n");
    Files.writeString(folder.resolve("login"), "billing:" + PASSWORD);
    Files.writeString(folder.resolve("wrong"), "billing:" + PASSWORD + "-and-more");
    Files.writeString(folder.resolve("backup.key"), BACKUP_KEY);
    for (String holder : List.of("ca/ca.key", "node-1/tls.key", "client-admin/tls.key")) {
      List<String> pem = Files.readAllLines(folder.resolve(".palisade/certs").resolve(holder));
      secrets.put(holder, pem.get(1));
    }
    ok("auth", "add", "admin", "--roles=root");
    ok("auth", "enable");
    ok("auth", "role", "worker", "read,write keys=jobs/* fences=jobs/*");
    ok("auth", "add", "billing", "--roles=worker", "--password-file=password");
    // These two commands exist to print a secret.
    String token = run("auth", "add", "billing", "--token").out().strip();
    String console = run("console", "--print").out().strip();
    Files.writeString(folder.resolve("token"), token);
    secrets.put("the token", token);
    secrets.put("the key of the console", console.substring(console.indexOf("key=") + 4));
    assertThat(secrets.values()).allMatch(secret -> secret.length() > 15);
  }

  private void assertNoSecretInFiles() throws IOException {
    Path cluster = folder.resolve(".palisade");
    try (Stream<Path> files = Files.walk(cluster)) {
      for (Path file :
          files
              .filter(Files::isRegularFile)
              .filter(each -> !each.startsWith(cluster.resolve("certs")))
              .toList()) {
        assertNoSecretIn(file.toString(), Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
  }

  private void assertNoSecretInBundle(Path bundle) throws IOException {
    try (ZipFile zip = new ZipFile(bundle.toFile())) {
      assertThat(zip.getEntry("n1/flight.jfr")).isNotNull();
      for (ZipEntry file : zip.stream().toList()) {
        byte[] content = zip.getInputStream(file).readAllBytes();
        assertNoSecretIn(file.getName(), new String(content, StandardCharsets.ISO_8859_1));
      }
    }
  }

  private void assertNoSecretIn(String where, String text) {
    secrets.forEach(
        (name, secret) -> // Without the text, which would show the secret.
        assertThat(text.contains(secret)).as("%s in %s", name, where).isFalse());
  }

  private static String commandLines() {
    return ProcessHandle.allProcesses()
        .map(each -> each.info().commandLine().orElse(""))
        .collect(Collectors.joining("\n"));
  }

  private void ok(String... args) {
    Run run = run(args);
    assertThat(run.exitCode()).as("%s: %s", List.of(args), run.err()).isZero();
    written.merge(String.join(" ", args), run.out() + run.err(), String::concat);
  }

  private void fails(String... args) {
    Run run = run(args);
    assertThat(run.exitCode()).as("%s: %s", List.of(args), run.out()).isNotEqualTo(ExitCode.OK);
    written.merge(String.join(" ", args), run.out() + run.err(), String::concat);
  }

  private Run run(String... args) {
    List<String> patient = new ArrayList<>(List.of(args));
    patient.add("--timeout=240s");
    return Run.in(folder).palisade(patient.toArray(String[]::new));
  }
}
