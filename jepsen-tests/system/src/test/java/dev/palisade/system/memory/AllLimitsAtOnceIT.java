package dev.palisade.system.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.local.FreePorts;
import dev.palisade.kv.server.memory.Budget;
import dev.palisade.kv.server.memory.HeapUse;
import dev.palisade.kv.server.memory.MemoryPlan;
import dev.palisade.kv.server.memory.ProcessMemory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Takes a real node of a small size to the limits of its state and of its clients at once. {@code
 * LimitsFitTheHeapTest} measures the state alone, with its roles.
 */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class AllLimitsAtOnceIT {
  @ParameterizedTest
  @CsvSource({"384, 212, 52", "640, 384, 104"})
  @Timeout(600)
  void aNodeAtAllLimitsStaysWithinItsHeapAndItsSize(
      int mib, long heapMib, long directMib, @TempDir Path folder) throws Exception {
    Properties size = new Properties();
    size.setProperty("palisade.memory.mib", Integer.toString(mib));
    MemoryPlan plan =
        MemoryPlan.of(ProcessMemory.of(heapMib << 20, directMib << 20, size), Map.of());
    List<Integer> ports = FreePorts.choose(3, ThreadLocalRandom.current());
    Path log = folder.resolve("log");
    Process node = start(mib, folder, ports, log);
    try {
      Awaitility.await()
          .atMost(Duration.ofMinutes(2))
          .until(
              () -> Files.readString(log),
              text -> text.contains("leads") && text.contains("serves clients"));
      try (Crowd crowd = new Crowd(ports.get(1), ports.get(2))) {
        FullState.fill(crowd.stream());
        long ofState = liveBytes(node);
        assertThat(ofState)
            .isLessThan(planned(plan, HeapUse.STATE, HeapUse.CACHES, HeapUse.LOG, HeapUse.OTHER));

        assertThat((long) crowd.watch(plan)).isGreaterThan(plan.get(Budget.WATCHES) * 9 / 10);
        crowd.awaitLocks(plan);
        crowd.beginUploads(plan);
        assertThat(liveBytes(node) - ofState)
            .isLessThan(planned(plan, HeapUse.CONNECTIONS, HeapUse.CALLS, HeapUse.WATCHES));
        crowd.abortUploads();

        assertThat(crowd.flood(6)).isPositive();
        assertThat(Files.readString(log))
            .contains("memory plan: " + plan.summary())
            .doesNotContain("P1025", "OutOfMemoryError");
        assertThat(liveBytes(node)).isLessThan(plan.heapBytes() - planned(plan, HeapUse.FORWARDED));
        assertThat(mostResidentBytes(node)).isLessThan(plan.totalBytes());
      }
    } finally {
      node.destroyForcibly().waitFor();
    }
  }

  private static long planned(MemoryPlan plan, HeapUse... uses) {
    return Stream.of(uses).mapToLong(use -> use.bytes(plan)).sum();
  }

  private static Process start(int mib, Path folder, List<Integer> ports, Path log)
      throws IOException {
    List<String> command = new ArrayList<>(List.of("../../scripts/palisade", "server"));
    command.addAll(
        List.of(
            "--node-id=1",
            "--cluster-id=1",
            "--until-stdin-closes",
            "--data=" + folder.resolve("data"),
            "--members=1=127.0.0.1:%d,127.0.0.1:%d".formatted(ports.get(0), ports.get(1)),
            "--listen-etcd=127.0.0.1:" + ports.get(2)));
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    builder
        .environment()
        .putAll(
            Map.of(
                "PALISADE_MEMORY",
                mib + "m",
                "PALISADE_BUILD",
                "never",
                "JAVA_HOME",
                System.getProperty("java.home")));
    return builder.start();
  }

  /** What a full collection leaves, with the unused space behind large objects. */
  private static long liveBytes(Process node) throws IOException {
    long live = kibAfter("used ", jcmd(node, "GC.run\nGC.heap_info"));
    System.out.printf(
        "heap %d MiB, resident at most %d MiB%n", live >> 20, mostResidentBytes(node) >> 20);
    return live;
  }

  /** Without the mapped files of the program, which the kernel drops when memory is short. */
  private static long mostResidentBytes(Process node) throws IOException {
    String status = Files.readString(Path.of("/proc/" + node.pid(), "status"));
    return kibAfter("VmHWM:", status) - kibAfter("RssFile:", status);
  }

  private static long kibAfter(String label, String text) {
    Matcher number = Pattern.compile(label + "\\s*(\\d+)").matcher(text);
    assertThat(number.find()).as(text).isTrue();
    return Long.parseLong(number.group(1)) << 10;
  }

  private static String jcmd(Process node, String commands) throws IOException {
    Process jcmd =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                Long.toString(node.pid()),
                commands)
            .redirectErrorStream(true)
            .start();
    return new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }
}
