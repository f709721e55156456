package dev.palisade.system.commands;

import static dev.palisade.cli.Run.ok;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Run;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.client.KeyRange;
import dev.palisade.client.PalisadeClient;
import dev.palisade.system.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The ordinary mistakes of a script lose no data: an unset variable, a wrong year, a cut copy. */
@Timeout(300)
@Tag("long")
class AccidentsIT {
  private static final String WRONG_YEAR = "--at-time=2020-01-01T00:00:00Z";
  private static final String KEYS = "app/a\napp/b\napp/c\n";

  @TempDir static Path folder;
  private static ProcessCluster cluster;
  private static PalisadeClient client;

  @BeforeAll
  static void start() throws Exception {
    cluster = ProcessCluster.create(1);
    client = cluster.start().client();
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  @BeforeEach
  void fill() {
    KEYS.lines().forEach(key -> client.put(key, "1"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "del,,--prefix,%s",
        "del,,--from-key,%s",
        "del,,--to=z,%s",
        "del,,--hex,--prefix,%s",
        "txn,--then=del '' --prefix %s",
        "txn,--then=del-range '' z %s",
        "txn,--if=version(x) = 1,--else=if version(x) = 0; then del '' --from-key %s; end",
        "rewind,,--at-revision=1,--yes,%s"
      })
  void anEmptyKeyDeletesOnlyOnRequest(String command) {
    Run refused = run(command.replaceFirst(".%s", "").split(",", -1));

    assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(refused.err()).contains("is empty", "--allow-empty");
    assertThat(keys()).isEqualTo(KEYS);
    run(command.replace("%s", "--allow-empty").split(",", -1));
    assertThat(keys()).isEmpty();
  }

  @Test
  void anEmptyFolderDoesNotStandForTheDefaultCluster() {
    assertThat(Run.in(folder).palisade("cluster", "down", "--wipe", "--dir", "").err())
        .contains("--dir is empty");
  }

  @Test
  void aTimeBeforeTheFirstWriteIsRefused() {
    for (Run refused :
        List.of(
            run("rewind", "app/", WRONG_YEAR, "--yes"),
            run("rewind", "app/a", "--exact", WRONG_YEAR, "--yes"),
            run("export", WRONG_YEAR))) {
      assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
      assertThat(refused.out()).isEmpty();
      assertThat(refused.err()).contains("before the cluster's first write", "--at-revision 1");
    }
    assertThat(keys()).isEqualTo(KEYS);
    ok(run("rewind", "app/", "--at-revision=1", "--yes"));
    assertThat(keys()).isEmpty();
  }

  @Test
  void anExportThatLacksLinesAtItsEndIsNotImported() throws IOException {
    List<String> lines = ok(run("export", "--prefix=app/")).lines().toList();
    client.delete(KeyRange.prefix("app/"));

    assertThat(lines).hasSize(3);
    for (int kept = 0; kept < lines.size(); kept++) {
      Files.write(folder.resolve("cut.jsonl"), lines.subList(0, kept));
      Run refused = run("import", "cut.jsonl");
      assertThat(refused.exitCode()).isEqualTo(ExitCode.ERROR);
      assertThat(refused.err()).contains("export it again", "nothing was written");
    }
    assertThat(keys()).isEmpty();
    assertThat(importFromPipe(lines.getFirst()).exitCode()).isEqualTo(ExitCode.ERROR);
    ok(importFromPipe(String.join("\n", lines)));
    assertThat(keys()).isEqualTo(KEYS);
  }

  @Test
  void aWholeExportOfOneKeyOrNoneIsImportedButNoInputIsNot() {
    ok(importFromPipe(ok(run("export", "--prefix=app/a"))));
    assertThat(ok(importFromPipe(ok(run("export", "--prefix=none/"))))).isEqualTo("wrote 0 keys\n");
    assertThat(run("import").exitCode()).isEqualTo(ExitCode.ERROR);
    assertThat(ok(run("import", "--allow-empty"))).isEqualTo("wrote 0 keys\n");
  }

  private static String keys() {
    return ok(run("range", "--keys-only"));
  }

  private static Run importFromPipe(String input) {
    return cluster.run(Run.in(folder).typing(input), "import");
  }

  private static Run run(String... words) {
    return cluster.run(Run.in(folder), words);
  }
}
