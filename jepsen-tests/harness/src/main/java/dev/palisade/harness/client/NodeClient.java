package dev.palisade.harness.client;

/**
 * Calls one node and no other, even if that node is cut off. With such clients, a run checks that a
 * fault has replaced the leader, and that the old one no longer serves.
 *
 * <p>Each call is linearizable, needs a majority, and ends within a few seconds. It throws an
 * exception unless the node has acknowledged it. Thread-safe.
 */
public interface NodeClient extends AutoCloseable {
  /** Creates or overwrites a key. */
  void put(String key) throws Exception;

  /** Whether a key exists. */
  boolean exists(String key) throws Exception;

  /** Takes a fence from its holder, and returns the new token. */
  long grant(String fence) throws Exception;

  /** Writes a key with a token; false if the fence refused it. */
  boolean putFenced(String key, String fence, long token) throws Exception;

  @Override
  void close();
}
