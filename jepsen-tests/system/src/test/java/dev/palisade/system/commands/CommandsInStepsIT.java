package dev.palisade.system.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Run;
import dev.palisade.cli.base.ExitCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A command of several steps that says "refused" has changed nothing. */
@Tag("slow")
@Timeout(180)
class CommandsInStepsIT {
  @TempDir private Path folder = Path.of("");

  @BeforeEach
  void start() {
    ok("cluster", "up", "--nodes=1");
  }

  @AfterEach
  void stop() {
    palisade("cluster", "down", "--wipe");
  }

  @Test
  void aPrincipalWhoseCertificateIsRefusedIsNeitherAddedNorChanged() {
    ok("auth", "add", "alice");
    ok("auth", "add", "bob");
    String before = ok("auth", "list");

    for (String name : new String[] {"bob", "carol"}) {
      Run run = palisade("auth", "add", name, "--roles=root", "--certificate=alice");
      assertThat(run.err()).contains("refused: ", "already belongs to principal 'alice'");
    }

    assertThat(ok("auth", "list")).isEqualTo(before);
  }

  @Test
  void aReplacementThatStopsAfterItsFirstStepSaysSo() {
    CompletableFuture<Run> replace =
        CompletableFuture.supplyAsync(
            () -> palisade("member", "replace", "1", "2=127.0.0.1:1,127.0.0.1:2"));
    Awaitility.await("the removal of the learner, which never starts")
        .atMost(Duration.ofSeconds(60))
        .until(() -> replace.isDone() || palisade("member", "remove", "2").exitCode() == 0);

    Run run = replace.join();

    assertThat(run.exitCode()).isEqualTo(ExitCode.ERROR);
    assertThat(run.err())
        .contains("partly done: node 2 was added as a learner")
        .doesNotContain("refused");
  }

  private String ok(String... args) {
    Run run = palisade(args);
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run.out();
  }

  private Run palisade(String... args) {
    return Run.in(folder).palisade(args);
  }
}
