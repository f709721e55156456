package dev.palisade.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.base.ExitCode;
import dev.palisade.internal.tls.Tls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertsCommandTest {
  @TempDir private Path folder = Path.of("");

  @Test
  void threeCommandsMakeWhatANodeAndAClientNeed() throws IOException {
    Run init = palisade("certs", "init", "--cluster-id=7");
    assertThat(init.exitCode()).as(init.err()).isZero();
    assertThat(init.out()).contains("created a CA for cluster 7").contains("--cluster-id 7");

    Run node = palisade("certs", "node", "1", "db1.example", "10.0.0.1");
    Path identity = folder.resolve(".palisade/certs/node-1");
    assertThat(node.out()).isEqualTo("certificate of node 1 for --tls " + identity + "\n");
    Tls.open(identity).close();

    assertThat(palisade("certs", "client", "billing").exitCode()).isZero();
    Tls.open(folder.resolve(".palisade/certs/client-billing")).close();

    assertThat(palisade("certs", "rotate").out())
        .isEqualTo("client-billing, node-1 now have new certificates\n");
    assertThat(palisade("certs", "revoke", "node-1").out())
        .isEqualTo("client-billing now refuse the certificate of node-1\n");
    assertThat(identity).doesNotExist();
  }

  @Test
  @Tag("long")
  void whatCannotBeDoneSaysWhy() {
    assertRefused(ExitCode.ERROR, "create one with 'palisade certs init'", "node", "1", "db1");
    assertThat(palisade("certs", "init").exitCode()).isZero();
    assertRefused(ExitCode.ERROR, "there is already a CA", "init");
    assertRefused(ExitCode.USAGE, "invalid host 'db1:7001'", "node", "1", "db1:7001");
    assertRefused(ExitCode.USAGE, "invalid client name 'a b'", "client", "a b");
    assertRefused(ExitCode.USAGE, "invalid monitor name '../a'", "monitor", "../a");
    assertRefused(ExitCode.USAGE, "expected 1 to 3650", "rotate", "--days=0");
    assertRefused(ExitCode.ERROR, "there is no certificate node-9", "revoke", "node-9");
  }

  @Test
  void aRotationThatMeetsADamagedCertificateReplacesNone() throws IOException {
    palisade("certs", "init");
    palisade("certs", "client", "a");
    palisade("certs", "client", "b");
    Path first = folder.resolve(".palisade/certs/client-a/tls.crt");
    String before = Files.readString(first);
    Files.writeString(folder.resolve(".palisade/certs/client-b/tls.crt"), "damaged");

    assertRefused(ExitCode.ERROR, "client-b", "rotate");

    assertThat(first).hasContent(before);
  }

  @Test
  void aRevocationReachesTheOthersThoughItsFolderHoldsOtherFiles() throws IOException {
    palisade("certs", "init");
    palisade("certs", "client", "a");
    palisade("certs", "client", "b");
    Path notes = Files.writeString(folder.resolve(".palisade/certs/client-b/notes"), "mine");

    assertThat(palisade("certs", "revoke", "client-b").out()).startsWith("client-a now refuse");

    assertThat(folder.resolve(".palisade/certs/client-a/ca.crl")).exists();
    assertThat(notes).exists();
  }

  private void assertRefused(int exitCode, String why, String... command) {
    String[] all = new String[command.length + 1];
    all[0] = "certs";
    System.arraycopy(command, 0, all, 1, command.length);
    Run run = palisade(all);
    assertThat(run.exitCode()).as(run.err()).isEqualTo(exitCode);
    assertThat(run.err()).contains(why).hasLineCount(1);
  }

  private Run palisade(String... args) {
    return Run.in(folder).palisade(args);
  }
}
