package dev.palisade.sim.world;

import dev.palisade.kv.edge.Edge;
import dev.palisade.kv.edge.node.ClientTurns;
import dev.palisade.kv.edge.node.Leadership;
import dev.palisade.kv.etcd.call.EtcdNode;
import dev.palisade.kv.etcd.kv.EtcdKv;
import dev.palisade.kv.etcd.lease.EtcdLeases;
import dev.palisade.kv.etcd.lock.EtcdElections;
import dev.palisade.kv.etcd.lock.EtcdLocks;
import dev.palisade.kv.etcd.watch.EtcdWatches;
import io.grpc.BindableService;
import io.grpc.ServerMethodDefinition;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** The production services of etcd's API in a simulated process. Not thread-safe. */
final class ProcessEtcd implements dev.palisade.kv.etcd.call.Scheduler {
  private final SimNode node;
  private final SimProcess process;
  private final ClientTurns turns;
  private final TreeMap<String, ServerMethodDefinition<?, ?>> methods = new TreeMap<>();

  ProcessEtcd(
      SimNode node, SimProcess process, ClientTurns turns, Edge edge, Leadership leadership) {
    this.node = node;
    this.process = process;
    this.turns = turns;
    EtcdNode served =
        new EtcdNode(
            node.world().clusterId(),
            node.id()::value,
            node.world()::membership,
            edge,
            process::machine,
            leadership,
            this,
            false);
    List<BindableService> services =
        List.of(
            new EtcdKv(served),
            new EtcdLeases(served),
            new EtcdWatches(served, 5_000),
            new EtcdLocks(served),
            new EtcdElections(served));
    for (BindableService service : services) {
      for (ServerMethodDefinition<?, ?> method : service.bindService().getMethods()) {
        methods.put(method.getMethodDescriptor().getFullMethodName(), method);
      }
    }
  }

  ServerMethodDefinition<?, ?> method(String fullName) {
    return Objects.requireNonNull(methods.get(fullName), fullName);
  }

  @Override
  public long nowNanos() {
    return node.monotonicNanos();
  }

  @Override
  public void execute(Runnable task) {
    turns.add(task);
    turns.run();
  }

  @Override
  public Timer schedule(Runnable task, long delay, TimeUnit unit) {
    Cancellable timer = new Cancellable(task);
    node.run(process, unit.toNanos(delay), () -> execute(timer::run));
    return timer;
  }

  private static final class Cancellable implements Timer {
    private Runnable task;

    Cancellable(Runnable task) {
      this.task = task;
    }

    void run() {
      task.run();
    }

    @Override
    public void cancel() {
      task = () -> {};
    }
  }
}
