package dev.palisade.kv.migration.database;

import dev.palisade.kv.access.Policy;
import dev.palisade.kv.etcd.auth.EtcdUsers;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.state.ForeignState;
import dev.palisade.kv.state.StateSummary;
import dev.palisade.kv.state.command.Bounds;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.RequestLimits;
import dev.palisade.kv.state.keys.Version;
import dev.palisade.kv.state.store.BigEndian;
import dev.palisade.kv.state.store.Store;
import dev.palisade.kv.state.store.StoreException;
import dev.palisade.proto.etcd.StoredLease;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Converts etcd's database into a state. The same keys, history, leases and users give the same
 * state hash, whichever member they come from and however far its last compaction got. Not
 * thread-safe.
 */
public final class EtcdImport {
  private static final long PROGRESS_BYTES = 64 << 20;

  /** About as much work as this many bytes of a value. */
  private static final int CHANGE_OVERHEAD_BYTES = 256;

  /** The data is intact, but exceeds limits. */
  public static final class ExcessException extends IOException {
    private static final long serialVersionUID = 1L;
    private static final int MOST_SHOWN = 10;

    private final String[] excesses;

    public ExcessException(List<String> excesses) {
      super(
          "limits exceeded: %,d; change or delete these in etcd: %s"
              .formatted(
                  excesses.size(),
                  String.join("; ", excesses.subList(0, Math.min(MOST_SHOWN, excesses.size())))));
      this.excesses = excesses.toArray(String[]::new);
    }

    public List<String> excesses() {
      return List.of(excesses);
    }
  }

  private final EtcdDatabase database;
  private final Consumer<String> progress;
  private final Consumer<String> warnings;
  private long unreportedBytes;
  private long converted;

  public EtcdImport(EtcdDatabase database, Consumer<String> progress, Consumer<String> warnings) {
    this.database = database;
    this.progress = progress;
    this.warnings = warnings;
  }

  /** Fills the state of a new node. */
  public StateSummary fill(StateBuilder empty) throws IOException {
    try (Store store = empty.open()) {
      return fill(store);
    } catch (StoreException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Fills a store, and flushes it. After an exception, the caller must discard the store. */
  public StateSummary fill(Store empty) throws IOException {
    begin(empty);
    return finish(empty);
  }

  /**
   * The last step of {@link #fill}: adds the {@link PalisadeBucket}, whose rules etcd's writes need
   * not keep.
   */
  public StateSummary finish(Store store) throws IOException {
    if (database.palisadeBucket() instanceof PalisadeBucket bucket) {
      bucket.restoreInto(store);
      warnings.accept(bucket.notice());
    }
    store.flush();
    return StateSummary.of(store);
  }

  /** The first step of {@link #fill}, after which the caller may apply the rest of etcd's log. */
  public void begin(Store empty) throws IOException {
    // The history that this builds has every revision, so it must begin after the gaps.
    long lastJump = database.palisadeBucket() instanceof PalisadeBucket of ? of.lastJump() : 0;
    HistorySurvey survey = new HistorySurvey(Math.max(database.compactedRevision(), lastJump));
    database.forEachChange(
        change -> {
          survey.add(change);
          if (isProgressDue(change)) {
            progress.accept("checked %,d versions of keys".formatted(survey.changes()));
          }
        });
    List<String> excesses = survey.excesses();
    Map<Long, Long> leases = leases(excesses);
    Optional<Policy> policy = policy(excesses);
    if (!excesses.isEmpty()) {
      throw new ExcessException(excesses);
    }
    if (survey.whyShortened() != null) {
      warnings.accept(
          "the history before revision %d is left out: %s"
              .formatted(survey.oldestRevision(), survey.whyShortened()));
    }
    try {
      ForeignState state =
          survey.beginsWithMark() && database.isBumpedTo(survey.oldestRevision())
              ? ForeignState.afterBump(empty, survey.oldestRevision(), survey.revision())
              : new ForeignState(empty, survey.oldestRevision(), survey.revision());
      leases.forEach(state::lease);
      policy.ifPresent(state::access);
      converted = 0;
      database.forEachChange(change -> convert(change, survey, state));
      warnOf(state.finish());
    } catch (IllegalArgumentException e) {
      throw database.named(e);
    }
  }

  private void convert(Version change, HistorySurvey survey, ForeignState state) {
    // The survey has found that what does not fit is replaced before the history begins.
    if (change.key().length > 0 && HistorySurvey.fits(change)) {
      state.add(change);
    }
    converted++;
    if (isProgressDue(change)) {
      progress.accept(
          "converted %,d of %,d versions of keys".formatted(converted, survey.changes()));
    }
  }

  private boolean isProgressDue(Version change) {
    unreportedBytes += (long) CHANGE_OVERHEAD_BYTES + change.valueBytes();
    boolean isDue = unreportedBytes >= PROGRESS_BYTES;
    unreportedBytes %= PROGRESS_BYTES;
    return isDue;
  }

  /** The milliseconds of each. Holders cannot renew during a move, so each gets its full time. */
  private Map<Long, Long> leases(List<String> excesses) throws IOException {
    int most = Bounds.STANDARD.leases();
    Map<Long, Long> leases = new TreeMap<>();
    AtomicLong count = new AtomicLong();
    database.forEach(
        EtcdSchema.LEASE,
        (key, row) -> {
          StoredLease lease = StoredLease.parseFrom(row);
          if (lease.getID() == 0
              || key.length != Long.BYTES
              || BigEndian.getLong(key, 0) != lease.getID()) {
            throw EtcdDatabase.damaged(
                "lease %x is stored under another id".formatted(lease.getID()));
          }
          if (count.incrementAndGet() <= most) {
            leases.put(
                lease.getID(),
                1_000 * Math.clamp(lease.getTTL(), 1, Limits.LONGEST_LEASE_MILLIS / 1_000));
          }
        });
    if (count.get() > most) {
      excesses.add("there are %,d leases; the limit is %,d".formatted(count.get(), most));
    }
    return leases;
  }

  private Optional<Policy> policy(List<String> excesses) throws IOException {
    if (database.palisadeBucket() instanceof PalisadeBucket bucket && bucket.hasUsers()) {
      return Optional.empty();
    }
    EtcdUsers users = database.users();
    try {
      return Optional.of(users.toPolicy());
    } catch (IllegalArgumentException e) {
      if (users.isEnabled()) {
        excesses.add(
            "users and roles cannot be converted: "
                + e.getMessage()
                + "; 'snapshot from-etcd' leaves them behind if its --user-file names a user that may only read all keys");
      } else {
        warnings.accept("users and roles are not enabled, and stay behind: " + e.getMessage());
      }
      return Optional.empty();
    }
  }

  private void warnOf(ForeignState.Findings found) {
    if (!found.missingLeases().isEmpty()) {
      warnings.accept(
          "keys are attached to %,d leases that etcd has lost, such as %x; as in etcd, they do not expire; revoke those leases to delete them"
              .formatted(found.missingLeases().size(), found.missingLeases().getFirst()));
    }
    if (found.largestPairBytes() > RequestLimits.ORIGINAL.valueBytes()) {
      warnings.accept(
          "the largest key and its value have %,d bytes; to write it again, give the nodes etcd's max-request-bytes"
              .formatted(found.largestPairBytes()));
    }
  }
}
