package dev.palisade.system.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Run;
import dev.palisade.cli.local.ClusterFile;
import dev.palisade.cli.local.LocalCertificates;
import dev.palisade.client.PalisadeClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files with secrets, as editors save them, against a real node. */
@Tag("slow")
class SavedSecretsIT {
  private static final String MARK = "\ufeff";

  @TempDir Path folder;

  @AfterEach
  void stop() {
    Run.in(folder).palisade("cluster", "down", "--wipe");
  }

  @Test
  void aSecretWorksHoweverItWasSaved() throws IOException {
    ok("cluster", "up", "--nodes=1", "--secure");
    ok("auth", "add", "admin", "--roles=root");
    ok("auth", "enable");

    setPassword("secret \n");
    assertLogsIn("ann:secret \n");
    setPassword(MARK + "secret\r\n");
    assertLogsIn("ann:secret", MARK + "ann:secret \r\n");
    Files.writeString(folder.resolve("login"), "ann:wrong \n");
    assertThat(Run.in(folder).palisade("get", "a", "--login=login", "--timeout=60s").err())
        .contains("password");

    setPasswordAsTheFirstReleaseDid(MARK + "older");
    assertLogsIn("ann:" + MARK + "older\r\n");

    String token = ok("auth", "add", "ann", "--token").strip();
    Files.writeString(folder.resolve("login"), token + "\r\n", StandardCharsets.UTF_16);
    assertThat(ok("auth", "who", "--login=login")).startsWith("ann ");

    String key = "0f".repeat(32);
    Files.writeString(folder.resolve("key"), key + "\r\n", StandardCharsets.UTF_16);
    ok("snapshot", "save", "backup", "--key-file=key");
    Files.writeString(folder.resolve("key"), MARK + key);
    ok("snapshot", "verify", "backup", "--key-command=cat key");
  }

  private void setPassword(String content) throws IOException {
    Files.writeString(folder.resolve("password"), content);
    ok("auth", "add", "ann", "--roles=root", "--password-file=password");
  }

  private void setPasswordAsTheFirstReleaseDid(String firstLine) throws IOException {
    Path cluster = folder.resolve(".palisade");
    try (PalisadeClient client =
        PalisadeClient.builder()
            .endpoints(ClusterFile.read(cluster).orElseThrow().clientEndpoints())
            .tls(LocalCertificates.ofClient(cluster).orElseThrow())
            .timeout(Duration.ofSeconds(60))
            .build()) {
      client.roles().setPassword("ann", firstLine.toCharArray());
    }
  }

  private void assertLogsIn(String... contents) throws IOException {
    for (String content : contents) {
      Files.writeString(folder.resolve("login"), content);
      assertThat(ok("auth", "who", "--login=login")).as(content).startsWith("ann ");
    }
  }

  private String ok(String... args) {
    String[] patient =
        Stream.concat(Stream.of(args), Stream.of("--timeout=60s")).toArray(String[]::new);
    Run run = Run.in(folder).palisade(patient);
    assertThat(run.exitCode()).as("%s: %s", List.of(args), run.err()).isZero();
    return run.out();
  }
}
