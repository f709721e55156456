package dev.palisade.cli.driver;

import dev.palisade.cli.bench.Workload;
import java.util.concurrent.CompletionStage;

/** A workload that also calls a store as an API server of Kubernetes does. Thread-safe. */
public interface KubernetesWork extends Workload {
  /** Learns the revisions of this many keys, and watches them from then on. */
  void watch(int keys);

  /** Starts an {@link Operation#update} of a key, or of the next one that is not being updated. */
  CompletionStage<?> update(int number, byte[] value);

  /** Starts to read the next page of a slot's list; after the last one, a new list begins. */
  CompletionStage<?> listPage(int slot);
}
