package dev.palisade.cli.transfer;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.Failures;
import dev.palisade.client.AccessDeniedException;
import dev.palisade.client.Bytes;
import dev.palisade.client.FenceToken;
import dev.palisade.client.InvalidRequestException;
import dev.palisade.client.KeyRange;
import dev.palisade.client.OverloadedException;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.RangeQuery;
import dev.palisade.client.RefusedException;
import dev.palisade.client.TooLargeException;
import dev.palisade.client.Txn;
import dev.palisade.client.TxnResult;
import dev.palisade.client.TxnStep;
import dev.palisade.kv.state.command.RequestLimits;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether the cluster would accept changes, without making them. Its methods throw the
 * refusal. Not thread-safe.
 *
 * <p>It sends the writes without their values, in transactions that also read a revision that never
 * exists. The store checks room, rights, tokens and protected prefixes first, and then refuses the
 * read, and with it the whole transaction. So the store's own rules decide, also for a caller who
 * may not list them.
 */
final class Preflight {
  private static final long NEVER = Long.MAX_VALUE;

  /** A node asks for so long a wait when it is full, not when it is busy. */
  private static final Duration WAIT_WHEN_FULL = Duration.ofSeconds(10);

  private final PalisadeClient client;
  private final List<FenceToken> tokens;
  private final Consumer<String> warnings;
  private final BulkWriter probes = new BulkWriter(this::probe);
  private final @Nullable QuotaForecast quotas;
  private @Nullable Bytes lowest;
  private Bytes highest = Bytes.EMPTY;
  private Bytes longestValue = Bytes.EMPTY;
  private Bytes keyOfLongest = Bytes.EMPTY;
  private boolean addsBytes;
  private boolean isGrowthExact = true;
  private volatile boolean checkedOnlyRights;

  Preflight(PalisadeClient client, List<FenceToken> tokens, Consumer<String> warnings) {
    this.client = client;
    this.tokens = tokens;
    this.warnings = warnings;
    quotas = quotasOf(client);
  }

  /** Whether {@link Change#addedBytes} matters for this key. */
  boolean hasQuota(Bytes key) {
    return quotas != null && quotas.counts(key);
  }

  /** A key may have been counted twice, so a quota that seems too small gets only a warning. */
  void growthIsEstimated() {
    isGrowthExact = false;
  }

  /** Counts a change without asking the cluster, for {@link #acceptsWholeRange}. */
  void count(Change change) {
    addsBytes |= change.addedBytes() > 0;
    Bytes value = change.value();
    if (value != null && value.size() > longestValue.size()) {
      longestValue = value;
      keyOfLongest = change.key();
    }
    if (quotas != null) {
      quotas.add(change);
    }
    if (lowest == null || change.key().compareTo(lowest) < 0) {
      lowest = change.key();
    }
    if (change.key().compareTo(highest) > 0) {
      highest = change.key();
    }
  }

  /**
   * Whether the counted changes fit the quotas, and the caller may read and write every key from
   * their lowest to their highest. That takes one call. If not, the changes may still be possible.
   */
  boolean acceptsWholeRange() {
    if (lowest == null
        || lowest.equals(highest)
        || (quotas != null && quotas.refusal().isPresent())
        || refusalOfSize().isPresent()) {
      return false;
    }
    KeyRange below = KeyRange.between(lowest, highest);
    Txn txn = client.txn().then(impossibleRead(below));
    tokens.forEach(txn::withFence);
    try {
      return txn.thenDelete(below)
          .thenGet(highest)
          .thenPut(highest, Bytes.EMPTY)
          .commit()
          .succeeded();
    } catch (RefusedException refusal) {
      return refusesOnlyTheRead(refusal);
    }
  }

  void add(Change change) {
    count(change);
    probes.add(
        new Change(change.key(), change.value() == null ? null : Bytes.EMPTY, Change.ALWAYS, 0));
  }

  void finish() {
    probes.finish();
    Optional<TooLargeException> tooLarge = refusalOfSize();
    if (tooLarge.isPresent()) {
      throw tooLarge.get();
    }
    if (checkedOnlyRights) {
      warnings.accept(
          "tokens and protected prefixes were not checked beforehand; that needs the verb read");
    }
    if (quotas != null) {
      quotas.refusal().ifPresent(this::exceeded);
    } else if (addsBytes) {
      warnings.accept("quotas were not checked beforehand; that needs the verb admin");
    }
  }

  /** A node limits a compared value like a written one, and a read costs no room in the log. */
  private Optional<TooLargeException> refusalOfSize() {
    if (longestValue.size() <= RequestLimits.LEAST_BYTES) {
      return Optional.empty();
    }
    try {
      client.txn().asRead().ifValueEquals(keyOfLongest, longestValue).commit();
      return Optional.empty();
    } catch (TooLargeException refusal) {
      return Optional.of(refusal);
    } catch (AccessDeniedException | InvalidRequestException judgedAfterTheSize) {
      return Optional.empty();
    }
  }

  private void exceeded(CommandFailed refusal) {
    if (isGrowthExact) {
      throw refusal;
    }
    warnings.accept("unless keys occur twice, " + refusal.getMessage());
  }

  private static @Nullable QuotaForecast quotasOf(PalisadeClient client) {
    try {
      return new QuotaForecast(client.quotas().list());
    } catch (AccessDeniedException denied) {
      if (!denied.isKnown()) {
        throw denied;
      }
      return null;
    }
  }

  private CompletableFuture<Boolean> probe(List<Change> changes) {

    return BulkWriter.txnOf(client, tokens, changes)
        .then(impossibleRead(KeyRange.key(changes.getFirst().key())))
        .commitAsync()
        .thenApply(TxnResult::succeeded)
        .exceptionallyCompose(
            wrapped -> judge(Objects.requireNonNullElse(wrapped.getCause(), wrapped), changes));
  }

  private CompletableFuture<Boolean> judge(Throwable refusal, List<Change> changes) {
    return switch (refusal) {
      case InvalidRequestException e when refusesOnlyTheRead(e) ->
          CompletableFuture.completedFuture(true);
      case InvalidRequestException _ -> probeRights(changes);
      case AccessDeniedException e when e.isKnown() ->
          mayRead(changes.getFirst().key())
              .thenCompose(may -> may ? CompletableFuture.failedFuture(e) : probeRights(changes));
      case OverloadedException e when e.retryAfter().compareTo(WAIT_WHEN_FULL) >= 0 ->
          CompletableFuture.failedFuture(Failures.of(e));
      default -> CompletableFuture.failedFuture(refusal);
    };
  }

  /** The probe's own read may be what the caller lacks the right for. */
  private CompletableFuture<Boolean> mayRead(Bytes key) {
    return client
        .rangeAsync(RangeQuery.over(KeyRange.key(key)).countOnly())
        .handle(
            (_, failure) ->
                failure == null
                    || !(Objects.requireNonNullElse(failure.getCause(), failure)
                        instanceof AccessDeniedException));
  }

  /** A caller needs the rights for both branches, and without conditions the second never runs. */
  private CompletableFuture<Boolean> probeRights(List<Change> changes) {
    checkedOnlyRights = true;
    Txn txn = client.txn();
    changes.forEach(change -> txn.orElseDelete(KeyRange.key(change.key())));
    return txn.commitAsync().thenApply(TxnResult::succeeded);
  }

  private static TxnStep impossibleRead(KeyRange keys) {
    return TxnStep.range(RangeQuery.over(keys).countOnly(), NEVER);
  }

  private static boolean refusesOnlyTheRead(RefusedException refusal) {
    return refusal instanceof InvalidRequestException invalid && invalid.isFutureRevision();
  }
}
