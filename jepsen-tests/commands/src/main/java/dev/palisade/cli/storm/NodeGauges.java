package dev.palisade.cli.storm;

import dev.palisade.cli.nodes.AdminPages;
import dev.palisade.cli.nodes.Scrape;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads the metrics of Palisade's nodes. Not thread-safe. */
final class NodeGauges implements AutoCloseable {
  private static final Duration LOOK = Duration.ofSeconds(2);

  /**
   * The figures of all nodes that answered.
   *
   * @param residentMib of the node that has the most
   * @param waiting operations that wait for admission
   * @param missedHeartbeats how often a node has heard no leader for an election timeout
   */
  record Sample(long residentMib, long waiting, long missedHeartbeats) {}

  private final List<String> endpoints;
  private final PalisadeClient client;
  private final AdminPages pages = AdminPages.withoutTls(LOOK);

  NodeGauges(List<String> endpoints) {
    this.endpoints = endpoints;
    client = PalisadeClient.builder().endpoints(endpoints).timeout(LOOK).build();
  }

  /** Empty if no node answered. */
  Optional<Sample> sample() throws InterruptedException {
    List<Scrape> all = new ArrayList<>();
    for (String endpoint : endpoints) {
      Optional<String> admin = adminOf(endpoint);
      if (admin.isPresent()) {
        pages.read(admin.get(), "/metrics").ifPresent(page -> all.add(Scrape.of(0, page)));
      }
    }
    return all.stream()
        .map(
            node ->
                new Sample(
                    (long) node.sum("process_resident_memory_bytes") >> 20,
                    (long) node.sum("palisade_operations_waiting"),
                    (long) node.sum("palisade_raft_elections_total")))
        .reduce(
            (one, other) ->
                new Sample(
                    Math.max(one.residentMib(), other.residentMib()),
                    one.waiting() + other.waiting(),
                    one.missedHeartbeats() + other.missedHeartbeats()));
  }

  /** It changes with each start of the node. */
  private Optional<String> adminOf(String endpoint) {
    try {
      return client.status(endpoint).adminEndpoint();
    } catch (PalisadeException down) {
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    pages.close();
    client.close();
  }
}
