package dev.palisade.internal.processes;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Command lines for programs that run with the same Java as this one. */
public final class JavaProgram {
  private JavaProgram() {}

  /** The {@code java} that runs this process. */
  public static String java() {
    return Path.of(System.getProperty("java.home"), "bin", "java").toString();
  }

  /**
   * The command line of a small JVM that runs a class of this program's own class path.
   *
   * @param main has a {@code main} method
   * @param heapMib the maximum size of its heap
   */
  public static List<String> line(Class<?> main, int heapMib, List<String> arguments) {
    List<String> line = new ArrayList<>();
    line.add(java());
    line.addAll(
        List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xms16m", "-Xmx" + heapMib + "m"));
    line.addAll(warmUp());
    line.addAll(
        List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
    line.addAll(List.of("-cp", System.getProperty("java.class.path", "")));
    line.add(main.getName());
    line.addAll(arguments);
    return line;
  }

  /** The options that make this process start fast; they work for the others as well. */
  private static List<String> warmUp() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(flag -> flag.startsWith("-XX:AOTCache=") || flag.startsWith("-Xlog:"))
        .toList();
  }
}
