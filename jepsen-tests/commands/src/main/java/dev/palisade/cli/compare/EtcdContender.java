package dev.palisade.cli.compare;

import dev.palisade.cli.driver.Operation;
import dev.palisade.cli.rig.ClusterSetup;
import dev.palisade.cli.rig.TemporaryFolder;
import dev.palisade.harness.internal.programs.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** The etcd of this machine. */
final class EtcdContender implements ComparedSystem {

  /** The default of 2 GB would be full after some minutes, because etcd drops no history. */
  private static final long QUOTA_BYTES = 8L << 30;

  /** Why it cannot run on this machine; empty if it can. */
  static Optional<String> unavailableReason() {
    return Programs.find("etcd").isPresent()
        ? Optional.empty()
        : Optional.of("etcd is not on the PATH; on Debian, install etcd-server");
  }

  @Override
  public String title() {
    return "etcd";
  }

  @Override
  public String version() {
    try {
      Process asked = new ProcessBuilder("etcd", "--version").redirectErrorStream(true).start();
      return new String(asked.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .map(line -> line.replaceFirst("etcd Version: *", ""))
          .findFirst()
          .orElse("unknown");
    } catch (IOException e) {
      return "unknown";
    }
  }

  @Override
  public String guarantee(Operation operation) {
    return switch (operation) {
      case put, update, job, loop, queue -> "fdatasync on a majority";
      case get, list -> "linearizable (ReadIndex)";
    };
  }

  @Override
  public String settings() {
    return "default settings, quota of the backend raised to 8 GiB; a unary call to the leader for"
        + " each operation, over four connections";
  }

  @Override
  public List<String> start(TemporaryFolder folder) throws IOException, InterruptedException {
    return LoadDriver.command("etcd", setup().startIn(folder).endpoints());
  }

  static ClusterSetup setup() {
    return ClusterSetup.etcd().flags(_ -> List.of("--quota-backend-bytes=" + QUOTA_BYTES));
  }
}
