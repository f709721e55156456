package dev.palisade.cli.backup;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Keys;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Counts and hashes keys, and finds what exceeds the limits. Not thread-safe. */
final class KeyCensus {

  private final Hasher hasher = Hashing.sha256().newHasher();
  private final Set<Long> leases = new TreeSet<>();
  private final List<String> tooLarge = new ArrayList<>();
  private long keys;
  private long bytes;
  private int largestPairBytes;
  private @Nullable String sha256;

  void add(KeyValue pair) {
    keys++;
    largestPairBytes = Math.max(largestPairBytes, pair.key().length + pair.value().length);
    bytes += pair.key().length + pair.value().length;
    hasher
        .putInt(pair.key().length)
        .putBytes(pair.key())
        .putInt(pair.value().length)
        .putBytes(pair.value());
    hasher
        .putLong(pair.createRevision())
        .putLong(pair.modRevision())
        .putLong(pair.version())
        .putLong(pair.lease());
    if (pair.key().length > Limits.KEY_BYTES || pair.value().length > Limits.LARGEST_VALUE_BYTES) {
      tooLarge.add(
          "key %s has %,d bytes and a value of %,d; the limits are %,d and %,d"
              .formatted(
                  Keys.show(pair.key()),
                  pair.key().length,
                  pair.value().length,
                  Limits.KEY_BYTES,
                  Limits.LARGEST_VALUE_BYTES));
    }
    if (pair.lease() != 0) {
      leases.add(pair.lease());
    }
  }

  /** Returns whether the lease is new. */
  boolean addLease(long id) {
    return leases.add(id);
  }

  /** Whether there are no {@link #excesses} so far. */
  boolean fits() {
    return tooLarge.isEmpty() && leases.size() <= Bounds.STANDARD.leases();
  }

  long bytes() {
    return bytes;
  }

  int largestPairBytes() {
    return largestPairBytes;
  }

  long keys() {
    return keys;
  }

  Set<Long> leases() {
    return leases;
  }

  /** Of all keys with their values and numbers. No key may follow. */
  String sha256() {
    if (sha256 == null) {
      sha256 = hasher.hash().toString();
    }
    return sha256;
  }

  List<String> excesses() {
    List<String> all = new ArrayList<>(tooLarge);

    if (leases.size() > Bounds.STANDARD.leases()) {
      all.add(
          "there are %,d leases; the limit is %,d"
              .formatted(leases.size(), Bounds.STANDARD.leases()));
    }
    return all;
  }
}
