package dev.palisade.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.kv.rocks.StoreSizes;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.memory.Budget;
import dev.palisade.kv.server.memory.HeapUse;
import dev.palisade.kv.server.memory.MemoryPlan;
import dev.palisade.kv.server.memory.ProcessMemory;
import dev.palisade.kv.state.store.StateSizes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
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
  void aSmallContainerKeepsTheStandardLimitsUntilItsOperatorChoosesASize() throws IOException {
    write("proc/self/cgroup", "0::/");
    write("sys/fs/cgroup/memory.max", Long.toString(512L << 20));
    assertThat(plan("").clientLimits()).isEqualTo(ClientLimits.STANDARD);
    assertThat(plan("").warnings()).singleElement().asString().contains("allows 512 MiB");
    assertThat(plan("384m").warnings()).isEmpty();
  }

  @Test
  void theStandardSizeIsThatOfTheStandardOptions() throws IOException {
    assertThat(sized("640m"))
        .filteredOn(flag -> flag.startsWith("-X"))
        .hasSize(3)
        .isSubsetOf(ServerProgram.command());
  }

  @Test
  void nothingGrowsInAHeapThatTheUserHasSized() throws IOException {
    assertThat(flags(1, Map.of("PALISADE_JVM", "-Xmx200m")))
        .containsExactly("-XX:MaxDirectMemorySize=104m");
  }

  @Test
  void onlyALargeSizeThatTheOperatorChoseTakesHugePages() throws IOException {
    String hugePages = "-XX:+UseTransparentHugePages";
    String offer = "sys/kernel/mm/transparent_hugepage/enabled";
    write(offer, "always [madvise] never");
    assertThat(sized("1g")).contains(hugePages);
    assertThat(sized("1023m")).doesNotContain(hugePages);
    assertThat(flags(1, Map.of())).doesNotContain(hugePages);

    write(offer, "always madvise [never]");
    assertThat(sized("1g")).doesNotContain(hugePages);
  }

  @Test
  void aBadSizeIsNamedAndStaysText() {
    assertThatThrownBy(() -> sized("$(echo 2)g"))
        .hasMessage("PALISADE_MEMORY is '$(echo 2)g'; expected a size such as 1500m or 2g");
  }

  @Test
  void aLimitThatOnlyThrottlesCountsToo() throws IOException {
    write("proc/self/cgroup", "0::/a/b");
    write("sys/fs/cgroup/a/b/memory.max", Long.toString(2L << 30));
    write("sys/fs/cgroup/a/memory.high", Long.toString(1L << 30));
    assertThat(flags(1, Map.of())).isEqualTo(sized("768m"));
    assertThat(plan("2g").warnings()).singleElement().asString().contains("allows 1024 MiB");
  }

  @Test
  void theFirstVersionMayShareAMountAndHideItsParents() throws IOException {
    write("proc/self/cgroup", "4:cpu,memory:/pod/1f");
    write("sys/fs/cgroup/cpu,memory/memory.limit_in_bytes", "18446744073709551615");
    write("sys/fs/cgroup/cpu,memory/memory.stat", "rss 1\nhierarchical_memory_limit 1073741824");
    assertThat(flags(1, Map.of())).isEqualTo(sized("768m"));
  }

  @Test
  void everySizeFitsAndIsUsed() throws IOException {
    for (int mib = 384; mib < 640; mib += 5) {
      assertThat(plan(mib + "m").warnings()).as("%d MiB", mib).isEmpty();
    }
    for (long mib :
        List.of(
            384, 512, 640, 641, 642, 643, 650, 672, 700, 768, 1_500, 4_096, 65_536, 2_000_000)) {
      MemoryPlan plan = plan(mib + "m");
      assertThat(plan.warnings()).as("%d MiB", mib).isEmpty();
      assertThat(plan.totalBytes() >> 20).isBetween(mib * 7 / 8, mib);
    }
  }

  @Test
  void theStandardNodeHasTheSizesOfToolsAndOfTheSimulator() throws IOException {
    MemoryPlan plan = plan("640m");
    assertThat(plan.summary()).isEqualTo(MemoryPlan.of(ProcessMemory.STANDARD, Map.of()).summary());
    assertThat(plan.clientLimits()).isEqualTo(ClientLimits.STANDARD);
    assertThat(plan.stateSizes()).isEqualTo(StateSizes.STANDARD);
    assertThat(plan.storeSizes()).isEqualTo(StoreSizes.STANDARD);
  }

  @Test
  void aSettingInTheFileWinsAndOtherBudgetsMakeRoom() throws IOException {
    write(
        "node.conf",
        "node-id=1\ncluster-id=1\ndata=d\nmembers=1=a:1,a:2\nmax-answer-bytes=400000000");
    ServerConfig config =
        ServerConfig.load(
            Map.of(), Map.of(), Optional.of(root.resolve("node.conf")), process("2g"));
    assertThat(config.edge().maxAnswerBytes()).isEqualTo(400_000_000);
    assertThat(config.edge().limits().connections()).isBetween(5_000, 10_000);
    assertThat(config.shown()).contains("max-in-flight-bytes=" + config.edge().inFlight().bytes());
    assertThat(config.memory().warnings()).isEmpty();
  }

  @Test
  void settingsGiveEachOfManyWatchesItsOwnStream() throws IOException {
    write("node.conf", "node-id=1\ncluster-id=1\ndata=d\nmembers=1=a:1,a:2");
    ServerConfig config =
        ServerConfig.load(
            Map.of("max-open-calls", "240000", "max-watches", "210000", "max-connections", "3000"),
            Map.of(),
            Optional.of(root.resolve("node.conf")),
            process("2g"));
    ClientLimits limits = config.edge().limits();
    assertThat(limits.calls()).isEqualTo(240_000);
    assertThat(limits.connections()).isEqualTo(3_000);
    assertThat(limits.watches()).isEqualTo(new ClientLimits.Watches(210_000, 41_048_576));
    assertThat(config.memory().warnings()).isEmpty();
  }

  @Test
  void writingOutTheDefaultOfWatchesChangesNothing() throws IOException {
    assertThat(MemoryPlan.of(process("640m"), Map.of(Budget.WATCHES, 10_000L)))
        .isEqualTo(plan("640m"));
  }

  @Test
  void largeRequestsArePartOfTheSum() throws IOException {
    Map<Budget, Long> large = Map.of(Budget.REQUEST_BYTES, 10L << 20);
    assertThat(MemoryPlan.of(process("640m"), large).warnings())
        .singleElement()
        .asString()
        .contains("raise PALISADE_MEMORY");
    assertThat(MemoryPlan.of(process("700m"), large).warnings()).isEmpty();
    ClientLimits limits = MemoryPlan.of(process("2g"), large).clientLimits();
    assertThat(limits.connections()).isGreaterThan(10_000);
    assertThat(limits.watches().count()).isGreaterThan(200_000);
  }

  @Test
  void theFlagsOfTheOperatorCount() throws IOException {
    MemoryPlan plan =
        plan(
            "2g",
            "-Dpalisade.memtable.mib=5",
            "-Dpalisade.block.cache.mib=6",
            "-Dpalisade.version.cache.mib=7",
            "-Dpalisade.value.cache.mib=8",
            "-XX:MaxDirectMemorySize=308m");
    assertThat(plan.storeSizes()).isEqualTo(new StoreSizes(5 << 20, 6 << 20));
    assertThat(plan.stateSizes()).isEqualTo(new StateSizes(7 << 20, 8 << 20, 10_000));
    assertThat(plan.process().network()).isEqualTo(300 << 20);
    assertThat(plan("2g", "-Dio.netty.maxDirectMemory=123").process().network()).isEqualTo(123);
    assertThat(plan("2g", "-Xmx2048m").warnings())
        .singleElement()
        .asString()
        .contains("its size is 2048 MiB");
  }

  @Test
  void aHeapThatIsTooSmallGetsAWarningAndTheLeastLimits() throws IOException {
    MemoryPlan plan = plan("", "-Xmx200m");
    assertThat(plan.clientLimits()).isEqualTo(ClientLimits.STANDARD);
    assertThat(plan.warnings()).singleElement().asString().contains("it has 200 MiB; raise -Xmx");
  }

  @Test
  void openRequestsBorrowOnlyWhatConnectionsAndCallsLeave() throws IOException {
    for (MemoryPlan plan : List.of(plan("384m"), plan("640m"), plan("4g"))) {
      ClientLimits.Requests requests = plan.clientLimits().requests();
      long ofPorts = HeapUse.CONNECTIONS.bytes(plan) + HeapUse.CALLS.bytes(plan);
      assertThat(requests.openBytesAt(0.3)).isEqualTo(requests.openBytes());
      for (int percent = 0; percent <= 100; percent++) {
        long borrowed = requests.openBytesAt(percent / 100.0) - requests.openBytesAt(1);
        assertThat(2 * borrowed).isLessThanOrEqualTo(ofPorts * (100 - percent) / 100);
      }
    }
  }

  @Test
  void theManualHasTheFiguresOfThePlan() throws IOException {
    List<MemoryPlan> plans =
        List.of(plan("384m"), plan("640m"), plan("1g"), plan("2g"), plan("4g"), plan("16g"));
    String manual = Files.readString(Path.of("../../docs/operate/sizing.md"));
    for (String table : MemoryTables.of(plans)) {
      assertThat(manual.contains(table))
          .as("docs/operate/sizing.md has the rows%n%s", table)
          .isTrue();
    }
  }

  private MemoryPlan plan(String size, String... own) throws IOException {
    return MemoryPlan.of(process(size, own), Map.of());
  }

  /** What a JVM has that the launcher starts with this size and these further flags. */
  private ProcessMemory process(String size, String... own) throws IOException {
    List<String> flags =
        new ArrayList<>(
            flags(1, Map.of("PALISADE_MEMORY", size, "PALISADE_JVM", String.join(" ", own))));
    flags.addAll(List.of(own));
    Properties properties = new Properties();
    flags.stream()
        .filter(flag -> flag.startsWith("-D"))
        .map(flag -> flag.substring(2).split("=", 2))
        .forEach(pair -> properties.setProperty(pair[0], pair[1]));
    return ProcessMemory.of(
        lastBytes(flags, "-Xmx"), lastBytes(flags, "-XX:MaxDirectMemorySize="), properties);
  }

  private static long lastBytes(List<String> flags, String name) {
    String last = flags.stream().filter(flag -> flag.startsWith(name)).toList().getLast();
    return Long.parseLong(last.replaceAll("\\D", "")) << 20;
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
