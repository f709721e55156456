package dev.palisade.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerMemoryTest {
  @TempDir private Path root = Path.of("");

  @BeforeEach
  void aMachineOf24GiB() throws IOException {
    write("proc/meminfo", "MemTotal:       25165824 kB\nMemFree: 1 kB");
  }

  @Test
  void nodesShareAQuarterOfTheMachineWithinBounds() throws IOException {
    assertThat(flags(3, Map.of())).isEqualTo(sized("2g"));
    assertThat(flags(1, Map.of())).isEqualTo(sized("4g"));
    assertThat(flags(20, Map.of())).isEqualTo(sized("640m"));
  }

  @Test
  void theLowestLimitOfAnyGroupAboveTheProcessCounts() throws IOException {
    write("proc/self/cgroup", "0::/system.slice/palisade.service");
    write("sys/fs/cgroup/system.slice/palisade.service/memory.max", "max");
    write("sys/fs/cgroup/system.slice/memory.max", Long.toString(2L << 30));
    assertThat(flags(1, Map.of())).isEqualTo(sized("1536m"));
    write("sys/fs/cgroup/memory.max", Long.toString(768L << 20));
    assertThat(flags(1, Map.of())).isEqualTo(sized("640m"));
  }

  @Test
  void aContainerOfTheFirstVersionSeesItsLimitAtTheTop() throws IOException {
    write("proc/self/cgroup", "5:cpu,cpuacct:/docker/1f\n4:memory:/docker/1f");
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712");
    assertThat(flags(1, Map.of())).isEqualTo(sized("4g"));
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", Long.toString(1L << 30));
    assertThat(flags(1, Map.of())).isEqualTo(sized("768m"));
  }

  @Test
  void theLeastSizeIsThatOfTheStandardOptions() throws IOException {
    assertThat(sized("640m"))
        .filteredOn(flag -> flag.startsWith("-X"))
        .hasSize(4)
        .isSubsetOf(ServerProgram.command());
  }

  @Test
  void nothingGrowsInAHeapThatTheUserHasSized() throws IOException {
    assertThat(flags(1, Map.of("PALISADE_JVM", "-Xmx200m")))
        .containsExactly("-XX:MaxDirectMemorySize=128m", "-Xms64m");
  }

  @Test
  void aBadSizeIsNamedAndStaysText() {
    assertThatThrownBy(() -> sized("$(echo 2)g"))
        .hasMessage("PALISADE_MEMORY is '$(echo 2)g'; expected a size such as 1500m or 2g");
  }

  private List<String> sized(String size) throws IOException {
    return flags(1, Map.of("PALISADE_MEMORY", size));
  }

  private List<String> flags(int nodes, Map<String, String> environment) throws IOException {
    return ServerMemory.flags(nodes, environment, root.toString());
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    Files.writeString(root.resolve(name), text + "\n");
  }
}
