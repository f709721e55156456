package dev.palisade.cli.rig;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.local.ServerProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * Server processes that end with this object, and with this process, even if it is killed: for each
 * server, a shell waits for the end of its input, which this process holds open, and then kills the
 * server.
 */
public final class TiedProcesses implements AutoCloseable {
  /** Where a driver's standard error goes, in the folder of its servers. */
  public static final String DRIVER_LOG = "driver.log";

  private static final int KILL_SECONDS = 10;

  private final Path folder;
  private final List<Process> shells = new CopyOnWriteArrayList<>();

  /**
   * @param folder working folder of the servers, which also gets their output
   */
  TiedProcesses(Path folder) {
    this.folder = folder;
  }

  /** Servers that also end when this folder is closed. */
  public static TiedProcesses in(TemporaryFolder folder) {
    TiedProcesses processes = new TiedProcesses(folder.path());
    folder.beforeRemoval(processes::close);
    return processes;
  }

  /** Starts a server, whose output goes to {@code NAME.log}. */
  public void start(String name, List<String> server) throws IOException {
    shells.add(
        new ProcessBuilder(ServerProgram.tied(server))
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve(name + ".log").toFile())
            .start());
  }

  /** The processes that the shells have started. */
  public List<ProcessHandle> servers() {
    return shells.stream().flatMap(Process::children).toList();
  }

  /** Kills the servers and waits until they have ended. */
  @Override
  public void close() {
    try {
      end();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailed(ExitCode.INTERRUPTED, "interrupted");
    }
  }

  private void end() throws IOException, InterruptedException {
    for (Process shell : shells) {
      shell.getOutputStream().close();
    }
    for (Process shell : shells) {
      if (!shell.waitFor(KILL_SECONDS, TimeUnit.SECONDS)) {
        throw new IOException(
            "a server of process %d in %s still exists %d s after SIGKILL"
                .formatted(shell.pid(), folder, KILL_SECONDS));
      }
    }
  }

  /** The last line that each server of a folder wrote, for an error; empty if there is none. */
  public static String exitReason(Path folder) throws IOException {
    List<String> words = new ArrayList<>();
    try (var files = Files.walk(folder, 2)) {
      for (Path log : files.filter(file -> isLogOfServer(folder, file)).sorted().toList()) {
        new String(Files.readAllBytes(log), StandardCharsets.UTF_8)
            .lines()
            .filter(line -> !line.isBlank())
            .reduce((earlier, later) -> later)
            .ifPresent(line -> words.add(folder.relativize(log) + " ends: " + line.strip()));
      }
    }
    return String.join("; ", words);
  }

  private static boolean isLogOfServer(Path folder, Path file) {
    String name = file.getFileName().toString();
    return folder.equals(file.getParent())
        ? name.endsWith(".log") && !name.equals(DRIVER_LOG)
        : name.equals("node.log"); // Of a RigCluster.
  }
}
