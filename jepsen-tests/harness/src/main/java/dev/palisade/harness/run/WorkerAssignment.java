package dev.palisade.harness.run;

import dev.palisade.checker.history.History;
import dev.palisade.checker.history.Op;
import dev.palisade.harness.client.Client;
import dev.palisade.harness.client.ClientFactory;
import dev.palisade.harness.client.Target;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.generator.Generator;
import dev.palisade.harness.generator.Generators;
import dev.palisade.harness.workload.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Divides the workers of a run among several workloads that run at the same time on one cluster.
 */
final class WorkerAssignment {
  private final List<Slice> slices = new ArrayList<>();
  private final int workers;

  /** The workers of one workload; the upper end is exclusive. */
  private record Slice(Workload workload, int from, int to, KeysUsed keys, Coverage coverage) {
    Generator last() {
      return Generators.onWorkers(from, to, workload.last(keys.soFar()));
    }
  }

  /**
   * Divides the workers evenly.
   *
   * @throws IllegalArgumentException if there are too few workers
   */
  WorkerAssignment(List<Workload> workloads, int workers) {
    if (workers < workloads.size() || workloads.isEmpty()) {
      throw new IllegalArgumentException(
          workers
              + " workers are too few for "
              + workloads.size()
              + " workloads; each needs at least one");
    }
    this.workers = workers;
    for (int i = 0; i < workloads.size(); i++) {
      int from = i * workers / workloads.size();
      int to = (i + 1) * workers / workloads.size();
      Workload workload = workloads.get(i);
      if (workload.runsAlone() && workloads.size() > 1) {
        throw new IllegalArgumentException(
            "workload %s needs the cluster for itself; run it without the others"
                .formatted(workload.name()));
      }
      if (to - from < workload.leastWorkers()) {
        throw new IllegalArgumentException(
            "workload %s needs %d workers but would get %d of %d; raise --workers"
                .formatted(workload.name(), workload.leastWorkers(), to - from, workers));
      }
      slices.add(new Slice(workload, from, to, new KeysUsed(), new Coverage(workload)));
    }
  }

  List<Workload> workloads() {
    return slices.stream().map(Slice::workload).toList();
  }

  /** What the clients of each workload have tested so far. */
  List<Coverage> coverage() {
    return slices.stream().map(Slice::coverage).toList();
  }

  Generator load(long seed) {
    List<Generator> all = new ArrayList<>();
    for (Slice slice : slices) {
      Generator own = slice.workload().load(seed + slice.from());
      all.add(Generators.onWorkers(slice.from(), slice.to(), own));
    }
    return Generators.together(all);
  }

  /** The final reads after healing. */
  Generator last() {
    return Generators.together(slices.stream().map(Slice::last).toList());
  }

  /**
   * The clients of all workloads. They record the keys they work on, which {@link #last} reads
   * again.
   *
   * @throws IllegalArgumentException if the system does not support one of the workloads
   */
  ClientFactory clients(Target target, Cluster cluster) {
    return clients(workload -> factory(target, workload, cluster));
  }

  ClientFactory clients(Function<Workload, ClientFactory> ofOne) {
    List<ClientFactory> factories = new ArrayList<>();
    for (Slice slice : slices) {
      ClientFactory own = slice.coverage().of(slice.keys().of(ofOne.apply(slice.workload())));
      for (int worker = slice.from(); worker < slice.to(); worker++) {
        factories.add(own);
      }
    }
    return worker -> factories.get(worker).open(worker);
  }

  private static ClientFactory factory(Target target, Workload workload, Cluster cluster) {
    return target.clients(workload.name(), cluster).orElseThrow(() -> cannotRun(workload, target));
  }

  /**
   * Checks that a target supports all workloads.
   *
   * @throws IllegalArgumentException if it does not support one of them
   */
  void requireClientsOf(Target target) {
    for (Slice slice : slices) {
      if (!target.supports(slice.workload().name())) {
        throw cannotRun(slice.workload(), target);
      }
    }
  }

  private static IllegalArgumentException cannotRun(Workload workload, Target target) {
    return new IllegalArgumentException(
        "workload %s cannot be run against %s; `palisade chaos list` shows which can"
            .formatted(workload.name(), target.system().name()));
  }

  /** Has one client of each workload prepare the system. */
  void setUp(ClientFactory clients) throws Exception {
    for (Slice slice : slices) {
      try (Client client = clients.open(slice.from())) {
        client.setup();
      }
    }
  }

  /**
   * Has one client of each workload clean up.
   *
   * @return the failures, as text for people
   */
  List<String> tearDown(ClientFactory clients) throws InterruptedException {
    List<String> failures = new ArrayList<>();
    for (Slice slice : slices) {
      try (Client client = clients.open(slice.from())) {
        client.teardown();
      } catch (InterruptedException e) {
        throw e;
      } catch (Exception e) {
        failures.add("workload %s could not clean up: %s".formatted(slice.workload().name(), e));
      }
    }
    return failures;
  }

  /** The part of the history made by one workload's workers. */
  History historyOf(Workload workload, History all) {
    Slice slice =
        slices.stream().filter(each -> each.workload().equals(workload)).findFirst().orElseThrow();
    History.Builder own = History.builder();
    for (int position = 0; position < all.size(); position++) {
      int worker = all.process(position) % workers;
      if (slice.from() <= worker && worker < slice.to()) {
        Op op = all.op(position);
        own.add(all.line(position), op);
      }
    }
    return own.build();
  }
}
