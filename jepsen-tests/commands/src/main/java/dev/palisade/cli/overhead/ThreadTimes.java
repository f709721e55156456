package dev.palisade.cli.overhead;

import dev.palisade.cli.rig.RigCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The processor time of some threads of a cluster, from Linux' /proc. Not thread-safe. */
final class ThreadTimes {
  private final List<Path> processes;
  private final Pattern names;

  /** By the folder of the thread, so that one that has ended still counts. */
  private final Map<Path, Long> nanos = new HashMap<>();

  /**
   * @param names must match the beginning of a thread's name; Linux keeps 15 characters of it
   */
  ThreadTimes(RigCluster cluster, Pattern names) {
    this.names = names;
    processes =
        cluster.processes().stream()
            .map(process -> Path.of("/proc", Long.toString(process.pid()), "task"))
            .toList();
  }

  /**
   * Nanoseconds since the threads began.
   *
   * @throws IOException on other systems than Linux
   */
  long totalNanos() throws IOException {
    for (Path process : processes) {
      try (Stream<Path> threads = Files.list(process)) {
        threads.forEach(this::read);
      }
    }
    return nanos.values().stream().mapToLong(Long::longValue).sum();
  }

  private void read(Path thread) {
    try {
      if (names.matcher(Files.readString(thread.resolve("comm"))).lookingAt()) {
        String times = Files.readString(thread.resolve("schedstat"));
        nanos.put(thread, Long.parseLong(times.substring(0, times.indexOf(' '))));
      }
    } catch (IOException ended) {
      // Its last reading stays.
    }
  }
}
