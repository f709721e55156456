package dev.palisade.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
final class ProbesTest {
  private static final Duration LIMIT = Duration.ofMillis(500);

  @TempDir private Path folder = Path.of("");

  private static int filesIn(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return (int) files.count();
    }
  }

  @Test
  void aDiskThatTakesNoMoreWritesMakesItsHolderGiveWay() throws IOException {
    Path disk = Files.createDirectory(folder.resolve("disk"));
    try (DiskProbe probe = new DiskProbe(disk, LIMIT)) {
      await("it writes").atMost(Duration.ofSeconds(50)).until(() -> filesIn(disk) == 1);
      await("it has synced").atMost(Duration.ofSeconds(30)).until(probe::isHealthy);
      Files.move(disk, folder.resolve("gone"));
      await("the limit is over").atMost(Duration.ofSeconds(30)).until(() -> !probe.isHealthy());
      Files.move(folder.resolve("gone"), disk);
      await("the disk is back").atMost(Duration.ofSeconds(30)).until(probe::isHealthy);
    }
    await("its file is gone").atMost(Duration.ofSeconds(30)).until(() -> filesIn(disk) == 0);
  }

  @Test
  void aHolderWithoutProgressGivesWay() {
    ProgressProbe probe = new ProgressProbe(LIMIT);
    assertThat(probe.isHealthy()).isTrue();
    await("the limit is over").atMost(Duration.ofSeconds(30)).until(() -> !probe.isHealthy());
    probe.progress();
    assertThat(probe.isHealthy()).isTrue();
  }
}
