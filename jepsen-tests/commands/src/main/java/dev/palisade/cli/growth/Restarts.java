package dev.palisade.cli.growth;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.rig.Puts;
import dev.palisade.client.Bytes;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.WriteOptions;
import dev.palisade.harness.cluster.Cluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Kills all nodes of a cluster whose log grows, and measures how long they take to serve again. */
final class Restarts {
  /** So that the nodes take no snapshot, which would shorten the log. */
  private static final Map<String, String> KEEP_THE_LOG =
      Map.of("snapshot-log-bytes", String.valueOf(1L << 40));

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final int VALUE_BYTES = 1 << 10;

  /** A record of such a put, with its key and its header. */
  private static final int RECORD_BYTES = 1_112;

  private static final List<Integer> LOG_MIB = List.of(0, 32, 64, 128, 256);

  private Restarts() {}

  /**
   * Measures logs of up to this many entries.
   *
   * @param progress gets a line for each step
   */
  static Curve measure(int mostEntries, Consumer<String> progress)
      throws IOException, InterruptedException, TimeoutException {
    List<Curve.Row> rows = new ArrayList<>();
    try (MeasuredCluster cluster = MeasuredCluster.start(3, KEEP_THE_LOG)) {
      for (int mib : LOG_MIB) {
        int entries = (int) (((long) mib << 20) / RECORD_BYTES);
        if (entries <= mostEntries) {
          progress.accept("restart: " + mib + " MiB of log …");
          cluster.fill(new Puts(entries, VALUE_BYTES, 1));
          long logMib = cluster.statuses().getFirst().commitIndex() * RECORD_BYTES / (1 << 20);
          double one = restartFollower(cluster);
          Cluster nodes = cluster.rig().nodes();
          nodes.nodes().forEach(nodes::kill);
          double read = readLog(nodes.system().logDirectory(nodes.plan(1)));
          rows.add(Curve.Row.of(logMib, restartAll(cluster), one, read));
        }
      }
    }
    return new Curve(
        "restart",
        "Restart after SIGKILL, with puts of 1 KiB in the log",
        "MiB of log",
        List.of(
            new Curve.Column("all three, ms", 0, true),
            new Curve.Column("one follower, ms", 0, true),
            new Curve.Column("read the files, ms", 0, false)),
        rows);
  }

  /** Milliseconds from the start of the processes until a put is acknowledged. */
  private static double restartAll(MeasuredCluster cluster) throws InterruptedException {
    Cluster nodes = cluster.rig().nodes();
    long began = System.nanoTime();
    nodes.nodes().forEach(nodes::start);
    awaitPorts(nodes, nodes.nodes());
    try (PalisadeClient client = cluster.connect()) {
      client.put(
          Bytes.of("bench/restart"), Bytes.of("served"), WriteOptions.none().withTimeout(PATIENCE));
    }
    return millisSince(began);
  }

  /** Milliseconds from the start of the process until it has applied all that was committed. */
  private static double restartFollower(MeasuredCluster cluster) throws InterruptedException {
    cluster.rig().awaitReady();
    Cluster nodes = cluster.rig().nodes();
    int leader = cluster.rig().awaitLeader();
    long committed = cluster.statuses().get(leader - 1).commitIndex();
    int follower = leader % 3 + 1;
    nodes.kill(follower);
    long began = System.nanoTime();
    nodes.start(follower);
    awaitPorts(nodes, List.of(follower));
    try (PalisadeClient client = cluster.connect()) {
      while (client.status(nodes.clientAddress(follower).toString()).appliedIndex() < committed) {
        pause(began, follower);
      }
    }
    return millisSince(began);
  }

  /** A client that connected earlier would add the pause before its next attempt. */
  private static void awaitPorts(Cluster cluster, List<Integer> nodes) throws InterruptedException {
    long began = System.nanoTime();
    for (int node : nodes) {
      while (!isListening(cluster.clientAddress(node).port())) {
        pause(began, node);
      }
    }
  }

  private static boolean isListening(int port) {
    try (var _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return true;
    } catch (IOException refused) {
      return false;
    }
  }

  private static void pause(long beganNanos, int node) throws InterruptedException {
    if (millisSince(beganNanos) > PATIENCE.toMillis()) {
      throw new CommandFailed(
          ExitCode.UNHEALTHY,
          "node %d does not serve %d s after its restart".formatted(node, PATIENCE.toSeconds()));
    }
    TimeUnit.MILLISECONDS.sleep(10);
  }

  /** Milliseconds to read all files of one log, which are in the page cache as for a restart. */
  private static double readLog(Path folder) throws IOException {
    long began = System.nanoTime();
    byte[] buffer = new byte[256 << 10];
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".log")).toList()) {
        try (InputStream in = Files.newInputStream(file)) {
          while (in.read(buffer) >= 0) {}
        }
      }
    }
    return millisSince(began);
  }

  private static double millisSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e6;
  }
}
