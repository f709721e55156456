package dev.palisade.cli.backup;

import dev.palisade.kv.state.ForeignState;
import dev.palisade.proto.etcd.RangeResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The newest revision of an etcd, and the leases that it had then. Not thread-safe. */
final class EtcdRevision {
  private static final long UNKNOWN_TTL_MILLIS = 60_000;

  private final EtcdSource source;
  private final Map<Long, Long> ttlMillis = new HashMap<>();
  private final RangeResponse count;
  private final List<Long> leases;

  /**
   * Leases have no history, and end soon after their clients have stopped. So this reads their
   * times before it chooses the revision, and those of new leases right after.
   */
  EtcdRevision(EtcdSource source) {
    this.source = source;
    readLeases();
    count = source.count();
    leases = readLeases();
  }

  long number() {
    return count.getHeader().getRevision();
  }

  long keys() {
    return count.getCount();
  }

  /**
   * Reads every key once.
   *
   * @param copy gets the leases and keys, until one exceeds a limit; null to only count
   */
  KeyCensus read(@Nullable ForeignState copy, Consumer<String> warnings) {
    KeyCensus census = new KeyCensus();
    Consumer<Long> addLease =
        id -> {
          if (census.addLease(id) && copy != null && census.fits()) {
            copy.lease(id, ttlMillisOf(id, warnings));
          }
        };
    leases.forEach(addLease);
    source.scan(
        number(),
        pair -> {
          if (pair.lease() != 0) {
            addLease.accept(pair.lease());
          }
          census.add(pair);
          if (copy != null && census.fits()) {
            copy.key(pair);
          }
        });
    return census;
  }

  private List<Long> readLeases() {
    List<Long> live = new ArrayList<>();
    for (long id : source.leases()) {
      if (ttlMillis.computeIfAbsent(id, source::ttlMillis) > 0) {
        live.add(id);
      }
    }
    return live;
  }

  private long ttlMillisOf(long lease, Consumer<String> warnings) {
    long known = ttlMillis.computeIfAbsent(lease, source::ttlMillis);
    if (known > 0) {
      return known;
    }
    warnings.accept(
        "lease %x ended before etcd told its time; it gets %d s"
            .formatted(lease, UNKNOWN_TTL_MILLIS / 1_000));
    return UNKNOWN_TTL_MILLIS;
  }
}
