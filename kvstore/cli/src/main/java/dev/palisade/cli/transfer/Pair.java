package dev.palisade.cli.transfer;

import dev.palisade.client.Bytes;
import dev.palisade.client.KeyValue;

/**
 * A key with its value.
 *
 * @param isLeased whether it would have ended with a lease
 */
record Pair(Bytes key, Bytes value, boolean isLeased) {
  static Pair of(KeyValue stored) {
    return new Pair(stored.key(), stored.value(), stored.lease() != 0);
  }
}
