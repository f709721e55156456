package dev.palisade.harness.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Something that the process of a node holds, and could leak. */
public enum Resource {
  /** What is left after a full collection. Measuring it stops the node for that long. */
  HEAP_BYTES("heapBytes"),
  RESIDENT_KIB("rssKib"),
  THREADS("threads"),
  /** Includes sockets. */
  OPEN_FILES("openFiles");

  private static final int PATIENCE_MILLIS = 20_000;

  private final String field;

  Resource(String field) {
    this.field = field;
  }

  /** Its name in the files of a run. */
  public String field() {
    return field;
  }

  /** Empty if the node is down, or if this machine lacks {@code /proc} or {@code jcmd}. */
  public OptionalLong measure(Cluster cluster, int node) throws InterruptedException {
    OptionalLong pid = cluster.pid(node);
    if (pid.isEmpty()) {
      return OptionalLong.empty();
    }
    Path process = Path.of("/proc", Long.toString(pid.getAsLong()));
    try {
      return switch (this) {
        case HEAP_BYTES -> heapBytes(pid.getAsLong(), cluster.log(node).resolveSibling("heap.txt"));
        case RESIDENT_KIB -> numberAfter("VmRSS:", process.resolve("status"));
        case THREADS -> numberAfter("Threads:", process.resolve("status"));
        case OPEN_FILES -> entries(process.resolve("fd"));
      };
    } catch (IOException | UncheckedIOException gone) {
      return OptionalLong.empty();
    }
  }

  /** A histogram of classes begins with a full collection, and ends with the bytes that live. */
  private static OptionalLong heapBytes(long pid, Path histogram)
      throws IOException, InterruptedException {
    // jcmd sends SIGQUIT, which ends other programs.
    if (!ProcessHandle.of(pid)
        .flatMap(each -> each.info().command())
        .orElse("")
        .endsWith("/java")) {
      return OptionalLong.empty();
    }
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    Process tool =
        new ProcessBuilder(jcmd.toString(), Long.toString(pid), "GC.class_histogram")
            .redirectErrorStream(true)
            .redirectOutput(histogram.toFile())
            .start();
    try {
      return tool.waitFor(PATIENCE_MILLIS, TimeUnit.MILLISECONDS)
          ? numberAfter("Total +\\d+", histogram)
          : OptionalLong.empty();
    } finally {
      tool.destroyForcibly();
    }
  }

  private static OptionalLong numberAfter(String label, Path file) throws IOException {
    Matcher line = Pattern.compile("(?m)^" + label + "\\s+(\\d+)").matcher(Files.readString(file));
    return line.find() ? OptionalLong.of(Long.parseLong(line.group(1))) : OptionalLong.empty();
  }

  private static OptionalLong entries(Path folder) throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return OptionalLong.of(all.count());
    }
  }
}
