package dev.palisade.system.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Run;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.local.ClusterFile;
import dev.palisade.cli.local.Lifetime;
import dev.palisade.cli.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Roles on a cluster of processes with TLS, as an administrator sets them up. */
@Tag("slow")
class RolesIT {
  private static final String PASSWORD = "planted-password-4711";

  @TempDir private Path folder = Path.of("");

  private Run palisade(String... args) {
    List<String> patient = new ArrayList<>(List.of(args));
    patient.add(1, "--timeout=240s");
    return Run.in(folder).palisade(patient.toArray(String[]::new));
  }

  private String ok(String... args) {
    Run run = palisade(args);
    assertThat(run.exitCode()).as("%s: %s", List.of(args), run.err()).isZero();
    return run.out();
  }

  @AfterEach
  void stop() {
    palisade("cluster", "down", "--wipe");
  }

  @Test
  void anAdministratorDividesTheClusterAmongItsPrincipals() throws Exception {
    Files.writeString(folder.resolve("password"), PASSWORD + "\n");
    ok("cluster", "up", "--secure");
    ok("auth", "add", "admin", "--roles=root");
    ok("auth", "enable");
    ok("auth", "role", "worker", "read,write keys=jobs/* fences=jobs/*");
    String token = ok("auth", "add", "billing", "--roles=worker", "--token").strip();
    ok("auth", "add", "billing", "--password-file=password");
    Files.writeString(folder.resolve("token"), token);
    Files.writeString(folder.resolve("login"), "billing:" + PASSWORD);

    for (String login : List.of("--login=token", "--login=login")) {
      assertThat(ok("auth", "who", login)).isEqualTo("billing with the roles worker\n");
      ok("put", "jobs/1", "done", login);
      Run refused = palisade("put", "other", "1", login);
      assertThat(refused.exitCode()).isEqualTo(ExitCode.ERROR);
      assertThat(refused.err()).contains("principal 'billing' may not write key 'other'");
      Run transfer = palisade("member", "transfer", login);
      assertThat(transfer.exitCode()).isNotZero();
      assertThat(transfer.err()).contains("principal 'billing' lacks the verb member");
    }
    benchmarksLogIn();
    anImportChecksTheRightsFirst();
    onlyAnAdministratorFreesWhatOthersHold();
    ok("certs", "client", "stranger");
    String tls = "--tls=.palisade/certs/client-stranger";
    Run stranger = Run.in(folder).palisade("get", "jobs/1", "--timeout=5s", tls);
    assertThat(stranger.exitCode()).isNotZero();
    assertThat(stranger.out()).isEmpty();

    assertThat(ok("auth", "list")).contains("billing");
    try (Stream<Path> nodes = Files.list(folder.resolve(".palisade"))) {
      List<Path> logs = // Only nodes that led have one.
          nodes.map(node -> node.resolve("data/audit")).filter(Files::isDirectory).toList();
      assertThat(logs).isNotEmpty();
      logs.forEach(log -> ok("audit", "verify", log.toString()));
    }
    aRestoredClusterEnforcesTheSameRoles();
  }

  private void anImportChecksTheRightsFirst() throws IOException {
    String line = "{\"key\":\"%s\",\"value\":\"v\"}\n";
    Files.writeString(folder.resolve("inbox"), line.formatted("inbox/1"));
    Files.writeString(folder.resolve("both"), line.formatted("jobs/2") + line.formatted("shown/1"));
    ok("auth", "role", "importer", "read keys=shown/*", "write keys=inbox/*");
    ok("auth", "add", "billing", "--roles=worker,importer");

    assertThat(palisade("import", "both", "--dry-run", "--login=token").err())
        .contains("may not write key 'shown/1'", "--input-only", "nothing was written");
    assertThat(ok("import", "both", "--dry-run", "--input-only", "--login=token"))
        .isEqualTo("would write 2 keys\n");
    Run blind = palisade("import", "inbox", "--overwrite", "--login=token");
    assertThat(blind.out()).as(blind.err()).isEqualTo("wrote 1 keys\n");
    assertThat(blind.err()).contains("prefixes were not checked", "quotas were not checked");
  }

  private void onlyAnAdministratorFreesWhatOthersHold() {
    ok("auth", "role", "hoarder", "lease");
    ok("auth", "add", "billing", "--roles=worker,hoarder");
    ok("lease", "grant", "1h", "--login=token");
    ok("fence", "grant", "jobs/abandoned");
    assertThat(ok("auth", "holdings")).containsPattern("billing +\\d+ +\\d+ +\\d+ +1 ");
    assertThat(palisade("auth", "end", "billing", "--login=token").exitCode()).isNotZero();
    assertThat(palisade("fence", "delete", "jobs/abandoned", "--force", "--login=token").err())
        .contains("admin");

    ok("auth", "end", "billing");
    assertThat(ok("auth", "holdings")).doesNotContain("billing");
    assertThat(palisade("fence", "delete", "jobs/abandoned").exitCode()).isEqualTo(ExitCode.FENCED);
    ok("fence", "delete", "jobs/abandoned", "--force");
    assertThat(palisade("fence", "delete", "jobs/abandoned").exitCode())
        .isEqualTo(ExitCode.NOT_FOUND);
    ok("auth", "add", "billing", "--roles=worker");
  }

  private void aRestoredClusterEnforcesTheSameRoles() throws Exception {
    ok("snapshot", "save", "roles.backup");
    LocalCluster restored = LocalCluster.create(folder.resolve("new"), 1, Lifetime.TIED);
    ClusterFile.Node node = restored.file().node(1);
    ok(
        "snapshot",
        "restore",
        "roles.backup",
        "--data=new/node-1/data",
        "--node-id=1",
        "--cluster-id=" + restored.file().clusterId(),
        "--members=1=" + node.peerEndpoint() + "," + node.clientEndpoint());
    restored.start(1);
    try {
      assertThat(ok("get", "jobs/1", "--dir=new", "--login=token")).isEqualTo("done");
      assertThat(palisade("put", "other", "1", "--dir=new", "--login=token").err())
          .contains("principal 'billing' may not write key 'other'");
    } finally {
      restored.killAll();
    }
  }

  /** The administrator's certificate, which the command finds too, could do more. */
  private void benchmarksLogIn() throws IOException {
    ok("auth", "role", "loader", "read,write keys=bench/*");
    Files.writeString(
        folder.resolve("loader"), ok("auth", "add", "loader", "--roles=loader", "--token").strip());
    for (String client : List.of("--unary=false", "--unary=true")) {
      String[] bench = {
        "bench", "get", "--in-flight=1", "--seconds=1", "--warm-up=0", "--keys=5", client, ""
      };
      bench[bench.length - 1] = "--login=loader";
      ok(bench);
      bench[bench.length - 1] = "--login=token";
      bench[1] = "put";
      Run refused = palisade(bench);
      assertThat(refused.exitCode()).as(client).isEqualTo(ExitCode.ERROR);
      assertThat(refused.err()).containsAnyOf("AccessDenied=", "permission_denied=");
    }
  }
}
