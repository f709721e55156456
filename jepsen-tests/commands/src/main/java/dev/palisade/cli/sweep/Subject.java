package dev.palisade.cli.sweep;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** A running system, and one of its interfaces. */
record Subject(Cluster cluster, Interface through, Store store) {
  static final String PALISADE = "palisade";

  /** How a user calls a system. */
  enum Interface {
    JAVA,
    /** That of etcd's API, as is the next. */
    GRPC,
    JSON,
    COMMAND;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * The nodes of a system.
   *
   * @param filler writes the inputs, and checks the results
   * @param storedKeys how many keys a backup has
   */
  record Cluster(
      String system, Supplier<List<ProcessHandle>> nodes, Store filler, AtomicInteger storedKeys) {
    Cluster(String system, Supplier<List<ProcessHandle>> nodes, Store filler) {
      this(system, nodes, filler, new AtomicInteger());
    }

    /** What all nodes have used since their start. */
    long cpuNanos() {
      return nodes.get().stream()
          .flatMap(node -> node.info().totalCpuDuration().stream())
          .mapToLong(Duration::toNanos)
          .sum();
    }
  }
}
