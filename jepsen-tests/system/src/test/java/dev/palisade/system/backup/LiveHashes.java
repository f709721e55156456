package dev.palisade.system.backup;

import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.StateHash;
import dev.palisade.system.Pace;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;

/**
 * Repeatedly asks the nodes of a cluster for the hash of their state without its members, and
 * records the answers by applied index. Two answers for one index must be equal.
 */
final class LiveHashes implements AutoCloseable {
  private final Map<Long, String> byIndex = new ConcurrentHashMap<>();
  private final Future<?> asking;
  private volatile boolean stopping;

  LiveHashes(List<String> endpoints, ExecutorService threads) {
    asking = threads.submit(() -> ask(endpoints));
  }

  private void ask(List<String> endpoints) {
    try (PalisadeClient client = PalisadeClient.builder().endpoints(endpoints).build()) {
      while (!stopping) {
        Pace.pause();
        for (String endpoint : endpoints) {
          note(client, endpoint);
        }
      }
    }
  }

  private void note(PalisadeClient client, String endpoint) {
    StateHash found;
    try {
      found = client.nodes().stateHash(endpoint);
    } catch (PalisadeException e) {
      return; // It is busy with something else.
    }
    String hash = HexFormat.of().formatHex(found.contentHash().toByteArray());
    String before = byIndex.putIfAbsent(found.appliedIndex(), hash);
    if (before != null && !before.equals(hash)) {
      throw new AssertionError(
          "entry " + found.appliedIndex() + ": " + hash + " at " + endpoint + ", was " + before);
    }
  }

  /** The hash that replicas reported at this entry; empty if none did. */
  Optional<String> at(long index) {
    return Optional.ofNullable(byIndex.get(index));
  }

  @Override
  public String toString() {
    return byIndex.size() + " entries heard of";
  }

  /** Fails if two replicas differed. */
  @Override
  public void close() throws Exception {
    stopping = true;
    asking.get();
  }
}
