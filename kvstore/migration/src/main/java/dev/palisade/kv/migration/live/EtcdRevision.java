package dev.palisade.kv.migration.live;

import dev.palisade.kv.access.Policy;
import dev.palisade.kv.migration.database.EtcdImport;
import dev.palisade.kv.migration.database.HistorySurvey;
import dev.palisade.kv.state.ForeignState;
import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.store.Store;
import dev.palisade.proto.etcd.RangeResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The newest revision of an etcd, and the leases that it had then: all that a user gets who may
 * read keys, but not save a snapshot. Not thread-safe.
 */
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

  /** Reads every key once, into an empty store. */
  void read(Store empty, Policy policy, Consumer<String> warnings) throws IOException {
    long revision = count.getHeader().getRevision();
    ForeignState copy = new ForeignState(empty, revision, revision);
    HistorySurvey survey = new HistorySurvey(revision);
    Set<Long> named = new TreeSet<>(leases);
    source.scan(
        revision,
        pair -> {
          survey.add(pair);
          named.add(pair.lease());
          if (HistorySurvey.fits(pair)) {
            copy.add(pair);
          }
        });
    named.remove(0L);
    List<String> excesses = survey.excesses();
    if (named.size() > Bounds.STANDARD.leases()) {
      excesses.add(
          "there are %,d leases; the limit is %,d"
              .formatted(named.size(), Bounds.STANDARD.leases()));
    }
    if (!excesses.isEmpty()) {
      throw new EtcdImport.ExcessException(excesses);
    }
    named.forEach(id -> copy.lease(id, ttlMillisOf(id, warnings)));
    copy.access(policy);
    copy.finish();
    empty.flush();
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
