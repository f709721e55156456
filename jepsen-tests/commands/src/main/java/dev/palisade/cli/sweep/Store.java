package dev.palisade.cli.sweep;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One interface of one system. Every call blocks, and throws {@link Missing} if the interface lacks
 * it. Thread-safe.
 */
public interface Store extends AutoCloseable {
  /** Of every lease and lock. */
  Duration TTL = Duration.ofSeconds(10);

  /** How many may hold a lock with permits. */
  int PERMITS = 3;

  /** The most keys in one transaction. */
  int BATCH = 100;

  /** The interface lacks a feature. */
  final class Missing extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /** The kinds of lock. */
  enum Lock {
    EXCLUSIVE,
    SHARED,
    PERMITS,
    /** A queue of keys, as etcd's clients have it. */
    ETCD,
    /** One that belongs to a thread. */
    REENTRANT
  }

  /** An open watch. */
  interface Events extends AutoCloseable {
    /** Waits for so many further changes. */
    void await(int changes) throws Exception;

    @Override
    void close();
  }

  default void put(String key, String value) throws Exception {
    throw new Missing();
  }

  default String get(String key) throws Exception {
    throw new Missing();
  }

  /** Puts the pairs if the key {@code absent} is absent, and returns the revision if it can. */
  default long txn(Map<String, String> pairs) throws Exception {
    throw new Missing();
  }

  /** Writes any number of pairs, and returns the revision of the first. It is never timed. */
  default long fill(Map<String, String> pairs) throws Exception {
    List<String> keys = List.copyOf(pairs.keySet());
    long first = Long.MAX_VALUE;
    for (int from = 0; from < keys.size(); from += BATCH) {
      Map<String, String> batch = new TreeMap<>();
      keys.subList(from, Math.min(keys.size(), from + BATCH))
          .forEach(key -> batch.put(key, pairs.get(key)));
      first = Math.min(first, txn(batch));
    }
    return first;
  }

  /** Reads the keys and values with this prefix, and returns their number. */
  default long range(String prefix) throws Exception {
    throw new Missing();
  }

  default void delete(String prefix) throws Exception {
    throw new Missing();
  }

  default Events watch(String prefix, long fromRevision) throws Exception {
    throw new Missing();
  }

  /** Opens a live copy of the keys with this prefix, and returns their number. */
  default long view(String prefix) throws Exception {
    throw new Missing();
  }

  /** Grants a lease, renews it, and revokes it. */
  default void lease() throws Exception {
    throw new Missing();
  }

  /** Takes a lock, and releases it. */
  default void lock(Lock kind, String name) throws Exception {
    throw new Missing();
  }

  /** Waits to be elected, and leaves. */
  default void lead(String election) throws Exception {
    throw new Missing();
  }

  /** A new client of the same cluster. */
  default Store another() throws Exception {
    throw new Missing();
  }

  /** Keeps so many leases until it is closed. */
  default void keepLeases(int count) {
    throw new Missing();
  }

  /** Keeps so many locks until it is closed. */
  default void keepLocks(String prefix, int count) {
    throw new Missing();
  }

  /** Writes the pairs of a file, which has a line of JSON for each. */
  default void importFrom(Path file) throws Exception {
    throw new Missing();
  }

  /** Reads the pairs with this prefix as JSON, and returns their number. */
  default long export(String prefix) throws Exception {
    throw new Missing();
  }

  default void backUp(Path file) throws Exception {
    throw new Missing();
  }

  /** Makes the folder of a node from a backup. */
  default void restore(Path file, Path folder) throws Exception {
    throw new Missing();
  }

  @Override
  void close();
}
