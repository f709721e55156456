package dev.palisade.cli.compare;

import dev.palisade.cli.driver.Operation;
import dev.palisade.cli.local.FreePorts;
import dev.palisade.cli.rig.PeersModule;
import dev.palisade.cli.rig.TemporaryFolder;
import dev.palisade.cli.rig.TiedProcesses;
import dev.palisade.internal.processes.JavaProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** RheaKV of SOFAJRaft, from its jars. */
record RheaKvContender(PeersModule module) implements ComparedSystem {
  private static final int NODES = 3;

  /** RheaKV was written for older JVMs: its serializer reaches into them. */
  private static final List<String> REACHES =
      List.of(
          "--add-opens=java.base/java.lang=ALL-UNNAMED",
          "--add-opens=java.base/java.nio=ALL-UNNAMED",
          "--add-opens=java.base/java.util=ALL-UNNAMED",
          "--add-opens=java.base/java.util.concurrent=ALL-UNNAMED",
          "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "--enable-native-access=ALL-UNNAMED");

  @Override
  public String title() {
    return "rheakv";
  }

  @Override
  public String version() {
    return module.version("jraft-rheakv-core");
  }

  @Override
  public String guarantee(Operation operation) {
    return switch (operation) {
      case put, update, job, loop, queue ->
          "log synced on a majority (RaftOptions.sync), client batches";
      case get, list -> "linearizable (ReadIndex), client batches";
    };
  }

  @Override
  public String settings() {
    return "default settings, one region, RocksDB for log and state, a heap of 1 GiB for each"
        + " server; its client batches concurrent operations";
  }

  @Override
  public List<String> start(TemporaryFolder temporary) throws IOException {
    Path folder = temporary.path();
    List<String> servers =
        FreePorts.choose(NODES, ThreadLocalRandom.current()).stream()
            .map(port -> "127.0.0.1:" + port)
            .toList();
    TiedProcesses processes = TiedProcesses.in(temporary);
    for (int node = 0; node < NODES; node++) {
      Path data = Files.createDirectory(folder.resolve("data" + node));
      List<String> command = new ArrayList<>(List.of(JavaProgram.java(), "-Xmx1g"));
      command.addAll(options(folder));
      command.addAll(
          List.of(
              "-cp",
              module.classPath(),
              "dev.palisade.peers.RheaKvServer",
              String.join(",", servers),
              servers.get(node),
              data.toString()));
      processes.start("node" + node, command);
    }
    return module.driver("dev.palisade.peers.RheaKvDriver", options(folder), servers);
  }

  /** Its libraries write logs to the user's home and native code to the temporary folder. */
  private static List<String> options(Path folder) {
    List<String> options = new ArrayList<>(REACHES);
    options.add("-Duser.home=" + folder);
    options.add("-Djava.io.tmpdir=" + folder);
    return options;
  }
}
