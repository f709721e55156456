package dev.palisade.harness.internal.palisade;

import dev.palisade.harness.cluster.ClientProcess;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.net.ClientRelay;
import dev.palisade.internal.processes.JavaProgram;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The {@link RecipeProgram} of one worker, across its restarts, and its link to the nodes. */
final class RecipeProcess implements AutoCloseable {
  private static final long STOP_MILLIS = 10_000;

  private final Cluster cluster;
  private final String name;
  private final Path log;
  private final List<String> line;
  private final ClientRelay link;
  private final BlockingQueue<List<Object>> events = new LinkedBlockingQueue<>();
  private @Nullable ClientProcess process;
  private volatile @Nullable ClientProcess ready;

  RecipeProcess(Cluster cluster, String workload, int worker) {
    this.cluster = cluster;
    name = workload + "-" + worker;
    log = cluster.plan(1).directory().resolveSibling(name + ".log");
    link = new ClientRelay(cluster.nodes().stream().map(cluster::clientAddress).toList());
    List<String> arguments =
        new ArrayList<>(
            List.of(
                workload,
                Integer.toString(worker),
                String.join(",", PalisadeClients.endpoints(cluster)),
                Integer.toString(link.port()),
                log.toString()));
    if (cluster.clientTls().folder() instanceof Path certificate) {
      arguments.add(certificate.toString());
    }
    line = JavaProgram.line(RecipeProgram.class, 64, arguments);
  }

  /** Starts the process unless it runs. It exits by itself if it cannot join its group. */
  synchronized ClientProcess running() {
    if (process == null || !process.isAlive()) {
      ClientProcess started = cluster.startClient(name, line, log);
      Thread.ofPlatform().daemon().name(name).start(() -> read(started));
      process = started;
    }
    return process;
  }

  private void read(ClientProcess from) {
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(from.output(), StandardCharsets.UTF_8))) {
      for (String text = lines.readLine(); text != null; text = lines.readLine()) {
        String[] words = text.split(" ", -1);
        if (text.equals(RecipeProgram.READY)) {
          ready = from;
        } else if (text.matches("[a-z]+( -?[0-9]+){3}")) { // The JVM may print too.
          Stream<Long> numbers = Stream.of(words).skip(1).map(Long::valueOf);
          events.add(Stream.<Object>concat(Stream.of(words[0]), numbers).toList());
        }
      }
    } catch (IOException ended) {
      // The next operation starts it again.
    }
  }

  /** Whether it runs its recipe. */
  boolean isReady() {
    return running().equals(ready);
  }

  /** Keeps it away from the store for a while. */
  void disturb(String fault, long millis) throws InterruptedException {
    ClientProcess victim = running();
    try {
      switch (fault) {
        case "kill" -> victim.close();
        case "stop" -> {
          var unused = victim.end(STOP_MILLIS);
          victim.close();
        }
        case "pause" -> victim.pause();
        case "cut" -> link.setCut(true);
        default -> throw new IllegalArgumentException("unknown operation " + fault);
      }
      Thread.sleep(millis);
    } finally {
      victim.resume();
      link.setCut(false);
    }
  }

  /** What it has reported since the last call. */
  List<List<Object>> newEvents() {
    List<List<Object>> taken = new ArrayList<>();
    events.drainTo(taken);
    return taken;
  }

  @Override
  public synchronized void close() {
    if (process != null) {
      process.close();
    }
    link.close();
  }
}
