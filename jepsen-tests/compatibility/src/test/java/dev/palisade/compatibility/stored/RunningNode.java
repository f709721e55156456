package dev.palisade.compatibility.stored;

import com.google.protobuf.Message;
import io.grpc.StatusException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** The process of a node. Closing kills it. */
final class RunningNode implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final long LOOK_MILLIS = 50;

  private final Process process;
  private final Path output;

  RunningNode(Program program, String flags) throws IOException {
    this(program.builder("server " + flags));
  }

  RunningNode(ProcessBuilder command) throws IOException {
    output = Files.createTempFile("palisade-node", ".log");
    process = command.redirectErrorStream(true).redirectOutput(output.toFile()).start();
  }

  /** Waits until the node leads and has applied its whole log, and returns its status. */
  Message awaitLeading(Wire wire) throws Exception {
    await(
        "to lead",
        () -> {
          try {
            Message status = wire.call("Node/Status", "");
            return Wire.field(status, "role").equals("leader")
                && Wire.number(status, "applied_index") == Wire.number(status, "last_index");
          } catch (StatusException _) {
            wire.reconnect();
            return false;
          }
        });
    // A linearizable read waits for the first entry of the term, which may begin an epoch.
    wire.execute(wire.admin(), "get { key: 'any' }");
    return wire.call("Node/Status", "");
  }

  /** Waits until the cluster runs at the node's feature level, and returns its status. */
  Message awaitOwnLevel(Wire wire) throws Exception {
    await(
        "to raise the feature level",
        () -> {
          Message status = wire.call("Node/Status", "");
          return Wire.number(status, "feature_level")
              == Wire.number(status, "supported_feature_level");
        });
    return awaitLeading(wire);
  }

  /** Waits until the node's archive can restore this timestamp. */
  void awaitArchived(Wire wire, long hlc) throws Exception {
    await(
        "to archive its log",
        () -> Wire.number(wire.call("Node/Status", ""), "backup.restorable_hlc") >= hlc);
  }

  /** Waits until the process ends by itself, and returns its log. */
  String awaitExit() throws IOException, InterruptedException {
    if (!process.waitFor(PATIENCE)) {
      throw new IOException("the node did not exit in time; its log:\n" + Files.readString(output));
    }
    return Files.readString(output);
  }

  /** Fails with the node's log if the node exits first, or the condition takes too long. */
  void await(String what, Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (!condition.call()) {
      boolean hasExited = process.waitFor(LOOK_MILLIS, TimeUnit.MILLISECONDS);
      if (hasExited || System.nanoTime() - deadline > 0) {
        throw new IOException(
            "the node was expected %s, but %s; its log:%n%s"
                .formatted(
                    what,
                    hasExited ? "exited with " + process.exitValue() : "did not in time",
                    Files.readString(output)));
      }
    }
  }

  @Override
  public void close() throws IOException {
    process.destroyForcibly().onExit().join();
    Files.deleteIfExists(output);
  }
}
