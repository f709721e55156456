package dev.palisade.system.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.palisade.cli.Run;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.client.AcquireOptions;
import dev.palisade.client.LeaseState;
import dev.palisade.client.LockHandle;
import dev.palisade.client.PalisadeClient;
import dev.palisade.system.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Leases, locks and elections against one cluster; each test uses names of its own. */
@Timeout(400)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ResourceLock(ProcessCluster.SHARED)
@Tag("long")
@Isolated("runs palisade lock in this JVM")
class HoldingCommandsIT {
  @TempDir private Path folder = Path.of("");
  private final ProcessCluster nodes;
  private final String endpoints;

  HoldingCommandsIT() throws Exception {
    nodes = ProcessCluster.shared();
    endpoints = String.join(",", nodes.endpoints());
  }

  @Test
  void anEtcdLockOutlastsAForcedGrantAndEndsWithItsLease() {
    String lease = ok("lease", "grant", "1h").out().strip();
    ok("put", "mixed/" + Long.toHexString(Long.parseLong(lease)), "", "--lease", lease);

    String token = ok("fence", "grant", "mixed", "--force").out().strip();
    ok("fence", "release", "mixed:" + token);
    assertThat(run("lock", "mixed", "--no-wait", "--", "true").err())
        .contains("fence 'mixed' is not free; it is held by a client of etcd");

    ok("lease", "revoke", lease);
    ok("lock", "mixed", "--no-wait", "--", "true");
  }

  @Test
  void aKeyGoesWithItsLease() {
    String lease = ok("lease", "grant", "1h").out().strip();
    ok("put", "nodes/a", "up", "--lease", lease);
    assertThat(ok("lease", "ttl", lease).out())
        .matches(
            " +LEASE +TTL +REMAINING +KEYS +LOCKS +HEX\n"
                + lease
                + " +1h +\\S+ +1 +0 +00\\w{14}\n");
    assertThat(ok("lease", "list").out()).contains(lease);
    assertThat(ok("lease", "renew", lease).out()).isEqualTo("renewed\n");
    ok("txn", "--then", "put nodes/t up " + lease);
    ok("lease", "revoke", lease);
    assertThat(run("get", "nodes/a").exitCode()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(run("get", "nodes/t").exitCode()).isEqualTo(ExitCode.NOT_FOUND);
    for (String again : new String[] {"renew", "ttl", "revoke"}) {
      Run gone = run("lease", again, lease);
      assertThat(gone.exitCode()).as(again).isEqualTo(ExitCode.NOT_FOUND);
      assertThat(gone.err()).contains("lease " + lease + " has ended");
    }
  }

  @Test
  void anIdOfEtcdctlNeverNamesAnotherLease() {
    try (PalisadeClient client = nodes.client()) {
      for (long id : new long[] {10, 0x10, 0x6a, 1234567890123456L, 0x1234567890123456L}) {
        client.leases().grantUnrenewed(id, Duration.ofHours(1));
      }

      ok("lease", "revoke", "0000000000000010");
      ok("lease", "revoke", "000000000000006a");
      assertThat(run("lease", "revoke", "1234567890123456").err()).contains("is ambiguous");
      ok("lease", "revoke", "0x1234567890123456");

      assertThat(client.leases().list())
          .extracting(LeaseState::lease)
          .contains(10L, 1234567890123456L)
          .doesNotContain(0x10L, 0x6aL, 0x1234567890123456L);
      ok("lease", "revoke", "10");
      ok("lease", "revoke", "1234567890123456");
    }
  }

  @Test
  void aKeyGoesWhenNobodyRenewsItsLease() {
    Run put;
    int seconds = 2;
    do { // On a busy machine a short lease may end before the next command has begun.
      seconds *= 2;
      String lease = ok("lease", "grant", seconds + "s").out().strip();
      put = run("put", "nodes/b", "up", "--lease", lease);
    } while (put.exitCode() != ExitCode.OK && seconds < 60);
    assertThat(put.exitCode()).as(put.err()).isEqualTo(ExitCode.OK);
    await("the lease ends")
        .atMost(Duration.ofSeconds(100))
        .until(() -> run("get", "nodes/b").exitCode() == ExitCode.NOT_FOUND);
  }

  @Test
  void aCommandRunsWithTheTokenOfTheLockAndItsExitCodeIsPassedOn() throws IOException {
    String script = "echo $PALISADE_FENCE > fence; echo $PALISADE_ENDPOINTS > nodes; exit 7";
    Run run = run("lock", "l1", "--", "sh", "-c", script);
    assertThat(run.exitCode()).as(run.err()).isEqualTo(7);
    assertThat(text("nodes")).isEqualTo(endpoints);
    String fence = Files.readString(folder.resolve("fence")).strip();
    assertThat(fence).matches("l1:[0-9]+");
    Run late = run("put", "x", "late", "--fence", fence);
    assertThat(late.exitCode()).as("the lock was released").isEqualTo(ExitCode.FENCED);
  }

  @Test
  void aSharedLockAdmitsReadersAndKeepsAWriterOut() throws IOException {
    try (PalisadeClient client = nodes.client();
        LockHandle reader = client.locks().acquire("l3", AcquireOptions.standard().shared())) {
      ok("lock", "l3", "--shared", "--no-wait", "--", "sh", "-c", "echo $PALISADE_TOKEN > token");
      assertThat(Long.parseLong(text("token"))).isGreaterThan(reader.token().token());
      assertThat(run("lock", "l3", "--no-wait", "--", "true").exitCode())
          .isEqualTo(ExitCode.FENCED);
    }
  }

  @Test
  void topShowsWhoHoldsAFenceAndWhoWasRefused() {
    String stale = ok("fence", "grant", "t1", "--holder", "worker-a").out().strip();
    String live = ok("fence", "grant", "t1", "--holder", "worker-b").out().strip();
    run("put", "x", "late", "--fence", "t1:" + stale);
    assertThat(ok("top", "--times=1", "--interval=100ms").out())
        .containsPattern("NODE +ROLE +TERM")
        .containsPattern("leases \\d+, locks held \\d+, clients waiting 0, watches 0")
        .containsPattern("TIME +NODE +EVENT\n\\S+Z +\\d +\\w")
        .containsPattern(
            "t1 +worker-b +%s +token %s of worker-a at \\S+ \\(1x\\)".formatted(live, stale));
  }

  @Test
  void aCommandAndWhatItStartedEndWhenTheLockIsLost() throws Exception {
    Files.writeString(
        folder.resolve("slow-to-end"),
        """
        trap 'sleep 0.2; echo yes > tidied; exit' TERM
        echo $$ > child
        while :; do sleep 0.1; done 2>/dev/null
        """);
    CompletableFuture<Run> lock =
        CompletableFuture.supplyAsync(
            () ->
                run(
                    "lock",
                    "l2",
                    "--holder",
                    "first",
                    "--ttl",
                    "6s", // A pause of a busy machine must not end the lease first.
                    "--",
                    "sh",
                    "-c",
                    "timeout 600 sh ./slow-to-end & wait"));
    await("the command runs")
        .atMost(Duration.ofSeconds(60))
        .until(() -> Files.exists(folder.resolve("child")) && !text("child").isEmpty());
    Run refused = run("lock", "l2", "--no-wait", "--", "true");
    assertThat(refused.exitCode()).isEqualTo(ExitCode.FENCED);
    assertThat(refused.err()).contains("fence 'l2' is not free", "held by 'first'");

    Run plain = run("fence", "grant", "l2");
    assertThat(plain.exitCode()).isEqualTo(ExitCode.FENCED);
    assertThat(plain.err()).contains("held by 'first'");
    assertThat(run("fence", "grant", "l2", "--force", "--if-free").exitCode())
        .isEqualTo(ExitCode.USAGE);

    String taken = ok("fence", "grant", "l2", "--force", "--holder", "operator").out().strip();
    Run ended = lock.get(30, TimeUnit.SECONDS);
    assertThat(ended.exitCode()).isEqualTo(ExitCode.FENCED);
    assertThat(ended.err()).contains("lock 'l2' was lost (TAKEN); ended the command");
    assertThat(text("tidied")).as("it had time to tidy up").isEqualTo("yes");
    long child = Long.parseLong(text("child"));
    await("what it started has ended")
        .atMost(Duration.ofSeconds(60))
        .until(() -> ProcessHandle.of(child).filter(ProcessHandle::isAlive).isEmpty());
    ok("fence", "release", "l2:" + taken);
  }

  private String text(String file) throws IOException {
    return Files.readString(folder.resolve(file)).strip();
  }

  @Test
  void nobodyLeadsUnlessSomebodyIsElected() {
    Run nobody = run("elect", "e1");
    assertThat(nobody.exitCode()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(nobody.err()).isEqualTo("palisade: election 'e1' has no leader\n");
    ok("fence", "grant", "e1", "--holder", "node-7");
    assertThat(ok("elect", "e1").out()).startsWith("node-7 leads with token ");
  }

  @Test
  void aCandidateThatTheStoreRefusesSaysWhyAndEnds() {
    ok("fence", "external", "e2");
    Run refused = run("elect", "e2", "node-7");
    assertThat(refused.exitCode()).isNotZero();
    assertThat(refused.err()).contains("fence 'e2' is external and cannot be a lock");
  }

  private Run ok(String... args) {
    Run run = run(args);
    assertThat(run.exitCode()).as(String.join(" ", args) + ": " + run.err()).isZero();
    return run;
  }

  private Run run(String... args) {
    return Run.in(folder).patient().with("PALISADE_ENDPOINTS", endpoints).palisade(args);
  }
}
