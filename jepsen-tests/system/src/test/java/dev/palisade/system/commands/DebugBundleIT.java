package dev.palisade.system.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Run;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.local.Lifetime;
import dev.palisade.cli.local.LocalCluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.ZipFile;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The debug bundle of a cluster with a dead node. */
@Timeout(180)
@Tag("slow")
class DebugBundleIT {
  @TempDir private Path folder = Path.of("");

  @AfterEach
  void endWhatIsLeft() throws Exception {
    Optional<LocalCluster> cluster = LocalCluster.find(data(), Lifetime.DETACHED);
    if (cluster.isPresent()) {
      cluster.get().killAll();
    }
  }

  @Test
  void aBundleHasTheFilesOfAllNodesThatAnswerAndNamesTheOthers() throws Exception {
    Files.createDirectories(data());
    Files.writeString(
        data().resolve("server.properties"), "fence-command=/bin/power-off --password=hunter2\n");
    Run up = Run.in(folder).palisade("cluster", "up", "--nodes", "3", "--timeout=60s");
    assertThat(up.exitCode()).as(up.err()).isEqualTo(ExitCode.OK);
    assertThat(palisade("cluster", "kill", "3").exitCode()).isEqualTo(ExitCode.OK);
    // If node 3 has led, the timeline has a leader only after the next election.
    assertThat(Run.in(folder).palisade("put", "a", "1", "--timeout=60s").exitCode())
        .isEqualTo(ExitCode.OK);

    Run bundle = palisade("debug", "bundle", "--file", "b.zip");
    assertThat(bundle.exitCode()).as(bundle.err()).isEqualTo(ExitCode.OK);
    assertThat(bundle.out()).contains("b.zip: 2 of 3 nodes");
    assertThat(bundle.err()).contains("not in it: 127.0.0.1:").contains("not reachable");
    try (ZipFile zip = new ZipFile(folder.resolve("b.zip").toFile())) {
      for (String node : List.of("n1", "n2")) {
        assertThat(text(zip, node + "/log.txt")).contains("of cluster");
        assertThat(text(zip, node + "/metrics.txt")).contains("\netcd_server_has_leader ");
        assertThat(text(zip, node + "/status.txt"))
            .contains("in term ", "[+] thread-replica: ", "\napplier: busy for ");
        assertThat(text(zip, node + "/threads.txt")).contains("\"log-writer", "    at ");
        assertThat(text(zip, node + "/process.txt")).contains("options: -X");
        assertThat(text(zip, node + "/settings.txt"))
            .contains("node-id=" + node.substring(1), "fence-command=/bin/power-off (left out)")
            .doesNotContain("hunter2");
        assertThat(elections(zip, node)).as("elections in the flight recording").isNotEmpty();
      }
    }

    Run timeline = palisade("debug", "timeline", "b.zip");
    assertThat(timeline.exitCode()).as(timeline.err()).isEqualTo(ExitCode.OK);
    assertThat(timeline.out()).contains("did not answer: 127.0.0.1:", "n1  leader", "leads term ");
    assertThat(palisade("debug", "bundle", "--file", "b.zip").err()).contains("exists");
  }

  private List<RecordedEvent> elections(ZipFile zip, String node) throws IOException {
    Path copy = folder.resolve(node + ".jfr");
    try (InputStream content = open(zip, node + "/flight.jfr")) {
      Files.copy(content, copy);
    }
    return RecordingFile.readAllEvents(copy).stream()
        .filter(event -> event.getEventType().getName().equals("palisade.Role"))
        .toList();
  }

  private static InputStream open(ZipFile zip, String name) throws IOException {
    return zip.getInputStream(Objects.requireNonNull(zip.getEntry(name), name));
  }

  private static String text(ZipFile zip, String name) throws IOException {
    try (InputStream content = open(zip, name)) {
      return new String(content.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private Path data() {
    return folder.resolve(".palisade");
  }

  private Run palisade(String... args) {
    return Run.in(folder).palisade(args);
  }
}
