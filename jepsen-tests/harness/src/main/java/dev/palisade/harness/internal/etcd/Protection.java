package dev.palisade.harness.internal.etcd;

/**
 * Makes a store refuse the writes to a key that do not compare the key of its guard. Thread-safe.
 */
@FunctionalInterface
interface Protection {
  /** For etcd, which cannot do that. */
  Protection NONE = (_, _) -> false;

  /**
   * Protects a key whose guard exists, unless that has been done.
   *
   * @return whether the key is certainly protected now
   */
  boolean protect(String key, String guard);
}
