package dev.palisade.compatibility.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.harness.json.JsonFields;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The example that tests another system builds outside the reactor, and its partitions bite. */
@Tag("long")
@Timeout(900)
class ZooKeeperExampleIT {
  private static final Path EXAMPLE = StagedLibraries.CHECKOUT.resolve("docs/examples/zookeeper");

  @Test
  void writesAreVerifiedAndLocalReadsAreAViolation(@TempDir Path folder) throws Exception {
    StagedLibraries.stage(folder);
    Files.copy(EXAMPLE.resolve("pom.xml"), folder.resolve("pom.xml"));
    Files.createSymbolicLink(folder.resolve("src"), EXAMPLE.resolve("src"));

    StagedLibraries.maven(folder, "-Dpalisade.version=" + StagedLibraries.VERSION, "test");

    JsonFields writes =
        JsonFields.parse(Files.readString(runOf("writes", folder).resolve("results.json")), 1);
    assertThat(writes.text("verdict", "")).isEqualTo("verified");
    assertThat(writes.number("leaders", 0)).isGreaterThan(1);
    assertThat(writes.objects("checks"))
        .extracting(check -> check.text("name", ""))
        .contains("linearizable", "a leader without a quorum steps down");
    assertThat(runOf("reads", folder).resolve("failure-1.jsonl")).content().contains("\"read\"");
    assertThat(runOf("reads", folder).resolve("report.html")).content().contains("failure-1.html");
  }

  /** The last one; their folders are named by time. */
  private static Path runOf(String workload, Path folder) throws IOException {
    try (Stream<Path> runs = Files.list(folder.resolve("target/store").resolve(workload))) {
      return runs.max(Path::compareTo).orElseThrow();
    }
  }
}
