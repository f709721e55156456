package dev.palisade.cli.transfer;

import dev.palisade.client.Bytes;
import dev.palisade.client.KeyValue;

/**
 * A key with its value.
 *
 * @param isLeased whether it would have ended with a lease or a session
 * @param lacksValue whether its value is empty only because its dump has no values
 */
record Pair(Bytes key, Bytes value, boolean isLeased, boolean lacksValue) {
  Pair(Bytes key, Bytes value, boolean isLeased) {
    this(key, value, isLeased, false);
  }

  static Pair of(KeyValue stored) {
    return new Pair(stored.key(), stored.value(), stored.lease() != 0);
  }
}
