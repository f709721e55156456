package dev.palisade.raft.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux knows nice values of threads")
class LowPriorityTest {
  /** Fields of /proc/thread-self/stat after the name in parentheses; nice is the 19th of all. */
  private static final int NICE_BEHIND_NAME = 16;

  @Test
  void aThreadStepsBackAndNoOtherDoes() throws Exception {
    int before = nice();
    CompletableFuture<Integer> ofThread = new CompletableFuture<>();
    Thread.ofPlatform().start(LowPriority.of(() -> ofThread.complete(nice())));

    assertThat(ofThread.get(60, TimeUnit.SECONDS)).isEqualTo(5);
    assertThat(nice()).isEqualTo(before);
  }

  private static int nice() {
    try {
      String stat = Files.readString(Path.of("/proc/thread-self/stat"));
      return Integer.parseInt(
          stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[NICE_BEHIND_NAME]);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
