package dev.palisade.harness.internal.hostile;

import dev.palisade.harness.cluster.Attacks;
import dev.palisade.harness.cluster.ClientProcess;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.ClusterException;
import dev.palisade.harness.cluster.NodePlan;
import dev.palisade.harness.net.Commands;
import dev.palisade.harness.net.NetException;
import dev.palisade.internal.processes.JavaProgram;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/**
 * Attacks on Palisade's nodes, each in a separate process. A real attacker would use another
 * machine. Here it shares the cores with the nodes and the honest clients, so it attacks at a lower
 * priority, with a third of their share. At the lowest one, a busy machine would not stop it in
 * time. Thread-safe.
 */
public final class PalisadeAttacks implements Attacks {
  private static final long START_SECONDS = 20;
  private static final long END_MILLIS = 20_000;
  private static final int HEAP_MIB = 512;

  @Override
  public Attack start(String name, Cluster cluster, long seed) {
    List<NodePlan> nodes = cluster.nodes().stream().map(cluster::plan).toList();
    String victims =
        nodes.stream()
            .map(node -> new Victim(node.client(), node.peerBind()).toString())
            .collect(Collectors.joining(","));
    Path log = nodes.getFirst().directory().resolveSibling("attack-" + name + ".log");
    List<String> line =
        JavaProgram.line(
            AttackProgram.class, HEAP_MIB, List.of(name, Long.toString(seed), victims));
    ClientProcess process = cluster.startClient("attack-" + name, line, log);
    awaitStart(process, name, log);
    lowerPriority(process.pid());
    return () -> end(process, name, log);
  }

  /** On a busy machine, a short attack could otherwise be over before its program has started. */
  private static void awaitStart(ClientProcess process, String name, Path log) {
    FutureTask<Integer> signal = new FutureTask<>(process.output()::read);
    Thread.ofPlatform().daemon().name("attack-start").start(signal);
    try {
      if (signal.get(START_SECONDS, TimeUnit.SECONDS) >= 0) {
        return;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      // Reported below.
    }
    process.close();
    throw new ClusterException(
        "the attack '%s' did not start within %d s; see %s".formatted(name, START_SECONDS, log));
  }

  /** On Linux, each thread has a priority of its own, and passes it on to those that it starts. */
  private static void lowerPriority(long pid) {
    String[] threads = new File("/proc/" + pid + "/task").list();
    List<String> line = new ArrayList<>(List.of("renice", "-n", "5", "-p"));
    line.addAll(threads == null ? List.of(Long.toString(pid)) : List.of(threads));
    try {
      Commands.run(line, "");
    } catch (NetException e) {
      // A thread may just have ended. At a higher priority, the attack is only harder.
    }
  }

  private static void end(ClientProcess process, String name, Path log) {
    OptionalInt code = process.end(END_MILLIS);
    process.close();
    if (code.isEmpty()) {
      throw new ClusterException("the attack '" + name + "' did not stop and was killed");
    }
    if (code.getAsInt() != 0) {
      throw new ClusterException(
          "the attack '%s' failed with exit code %d; see %s".formatted(name, code.getAsInt(), log));
    }
  }
}
