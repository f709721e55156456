package dev.palisade.system.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** A network namespace with a folder, in which scripts run. */
final class Machine {
  private final Containers.Network network;
  private final Path folder;
  private final List<Process> started = new ArrayList<>();

  Machine(Containers.Network network, Path folder) throws IOException {
    this.network = network;
    this.folder = Files.createDirectories(folder);
  }

  static ConditionFactory patiently() {
    return Awaitility.await()
        .atMost(Duration.ofMinutes(3))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500));
  }

  String name() {
    return folder.getFileName().toString();
  }

  String address() {
    return network.address();
  }

  Path folder() {
    return folder;
  }

  Outcome run(String script) throws IOException, InterruptedException {
    return Outcome.of(command(script));
  }

  /** Starts a script that appends to the file {@code log}. */
  Process start(String log, String script) throws IOException {
    started.add(Outcome.start(command(script), folder.resolve(log)));
    return started.getLast();
  }

  String read(String file) throws IOException {
    return Files.readString(folder.resolve(file));
  }

  void write(String file, String text) throws IOException {
    Files.writeString(folder.resolve(file), text);
  }

  /** Kills what runs in the namespace, also daemons. */
  void switchOff() throws IOException, InterruptedException {
    started.forEach(each -> each.destroyForcibly().onExit().join());
    Outcome.of(List.of("ip", "netns", "pids", network.name()))
        .ok()
        .lines()
        .flatMap(id -> ProcessHandle.of(Long.parseLong(id)).stream())
        .forEach(ProcessHandle::destroyForcibly);
  }

  private List<String> command(String script) {
    String setUp = "export HOME=\"$PWD\" no_proxy='*' NO_PROXY='*'\n";
    return network.run(List.of("sh", "-ec", Containers.shellIn(folder) + setUp + script));
  }
}
