package dev.palisade.cli.failover;

import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.net.Impairment;
import dev.palisade.harness.net.Link;
import dev.palisade.harness.net.Net;
import java.util.List;

/** How a leader fails. The names are those of the command line. */
enum LeaderFault {
  /** SIGKILL: the operating system closes the process' connections and its port. */
  kill("SIGKILL"),
  /** SIGSTOP: connections and port stay open, but nothing answers. */
  stop("SIGSTOP"),
  /** It is disconnected from the other nodes; clients still reach it. */
  cut("links cut");

  private final String title;

  LeaderFault(String title) {
    this.title = title;
  }

  String title() {
    return title;
  }

  /**
   * Makes a node fail.
   *
   * @return heals it
   */
  Runnable inject(Cluster nodes, int node) {
    return switch (this) {
      case kill -> {
        nodes.kill(node);
        yield () -> nodes.start(node);
      }
      case stop -> {
        nodes.pause(node);
        yield () -> nodes.resume(node);
      }
      case cut -> {
        List<Integer> others = nodes.nodes().stream().filter(each -> each != node).toList();
        Net.Hold hold =
            nodes.net().impair(Link.between(List.of(node), others), new Impairment.Cut());
        yield hold::off;
      }
    };
  }
}
