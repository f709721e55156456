package dev.palisade.system.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Run;
import dev.palisade.cli.base.ExitCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A caller that is kept out hears why, long before its timeout. */
@Timeout(300)
@Tag("slow")
class RejectedCallerIT {
  @TempDir private Path folder = Path.of("");

  @AfterEach
  void stop() {
    Run.in(folder).palisade("cluster", "down", "--wipe");
  }

  @Test
  void theErrorSaysWhoRefusedWhichCertificate() throws Exception {
    ok("cluster", "up", "--secure", "--nodes=1");
    ok("auth", "add", "admin", "--roles=root");
    ok("auth", "enable");
    ok("certs", "client", "laptop");
    assertRejected(".palisade/certs/client-laptop", "the certificate of 'laptop'");

    ok("certs", "init", "--dir=other");
    ok("certs", "client", "x", "--dir=other");
    assertRejected("other/certs/client-x", "this client refuses the node's certificate");

    Path copy = Files.createDirectory(folder.resolve("copy"));
    for (String file : List.of("ca.crt", "tls.crt", "tls.key")) {
      Files.copy(folder.resolve(".palisade/certs/client-laptop").resolve(file), copy.resolve(file));
    }
    ok("certs", "revoke", "client-laptop");
    Awaitility.await("the node has the list")
        .atMost(Duration.ofSeconds(60))
        .until(
            () ->
                Files.readString(folder.resolve(".palisade/node-1/node.log"))
                    .contains("using the changed certificates"));
    assertRejected("copy", "the node refuses this client in the TLS handshake", "client laptop");
  }

  private void assertRejected(String tls, String... why) {
    for (String command : List.of("get k", "put k v", "watch k")) {
      List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
      words.addAll(List.of("--tls=" + tls, "--timeout=10m"));
      Run run = Run.in(folder).palisade(words.toArray(String[]::new));
      assertThat(run.exitCode()).as("%s: %s", command, run.err()).isEqualTo(ExitCode.ERROR);
      assertThat(run.err()).as(command).contains(why);
    }
  }

  private void ok(String... command) {
    List<String> words = new ArrayList<>(List.of(command));
    words.add("--timeout=60s");
    Run run = Run.in(folder).palisade(words.toArray(String[]::new));
    assertThat(run.exitCode()).as("%s: %s", words, run.err()).isZero();
  }
}
