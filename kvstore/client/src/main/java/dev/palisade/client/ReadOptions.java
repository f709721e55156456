package dev.palisade.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Which state a read sees, under which condition, and how long its caller waits. Immutable. */
public final class ReadOptions {
  /** The moment that a read sees; the newest one without any of these. */
  private record Moment(long revision, long cluster, long hlcBits, @Nullable FenceToken token) {
    static final Moment NOW = new Moment(0, 0, 0, null);
  }

  private static final ReadOptions LINEARIZABLE =
      new ReadOptions(false, Moment.NOW, List.of(), null, Duration.ZERO);
  private static final ReadOptions STALE =
      new ReadOptions(true, Moment.NOW, List.of(), null, Duration.ZERO);

  private final boolean stale;
  private final Moment moment;
  private final List<FenceToken> tokens;
  private final @Nullable Duration timeout;

  /** Zero for a read that is not hedged. */
  private final Duration hedgeAfter;

  private ReadOptions(
      boolean stale,
      Moment moment,
      List<FenceToken> tokens,
      @Nullable Duration timeout,
      Duration hedgeAfter) {
    this.stale = stale;
    this.moment = moment;
    this.tokens = tokens;
    this.timeout = timeout;
    this.hedgeAfter = hedgeAfter;
  }

  /** Sees all writes that were acknowledged before the read began. The default. */
  public static ReadOptions linearizable() {
    return LINEARIZABLE;
  }

  /**
   * Sees what the answering node has applied; the answer is labelled stale. Needs no quorum and no
   * leader.
   */
  public static ReadOptions stale() {
    return STALE;
  }

  /** As {@link #linearizable}; the store refuses the read if the token is not live. */
  public static ReadOptions fencedBy(FenceToken token) {
    return LINEARIZABLE.andFencedBy(token);
  }

  /**
   * As {@link #linearizable}; the store refuses the read unless this lock is still held. So a
   * holder that was replaced does not act on what it reads.
   */
  public static ReadOptions fencedBy(LockHandle held) {
    return fencedBy(held.token());
  }

  /** The store refuses the read if this token, or another one, is not live. At most 16 tokens. */
  public ReadOptions andFencedBy(FenceToken token) {
    List<FenceToken> more = new ArrayList<>(tokens);
    more.add(token);
    return new ReadOptions(stale, moment, List.copyOf(more), timeout, hedgeAfter);
  }

  /**
   * Sees the state as of a revision, which must exist and must not be compacted.
   *
   * @throws IllegalArgumentException if it is less than 1
   */
  public ReadOptions atRevision(long revision) {
    return atRevision(revision, Origins.UNKNOWN);
  }

  /**
   * The same for a revision of the cluster with this identity, or 0 if that is unknown. Unless that
   * cluster answers, or one that was restored from it with this revision, the read ends in a {@link
   * CompactedException} whose revision is 0.
   */
  public ReadOptions atRevision(long revision, long cluster) {
    if (revision < 1) {
      throw new IllegalArgumentException("revision must be at least 1, was " + revision);
    }
    return at(new Moment(revision, cluster, 0, null));
  }

  /**
   * Sees the state as of a timestamp: exactly the writes stamped at or before it, so all reads as
   * of it agree. A stale read waits until its node has applied that much, and may end in a {@link
   * TimedOutException}.
   *
   * <p>A timestamp too far ahead of the node's clock ends in a {@link ClockSkewException}. So does
   * {@link Hlc#startOf} or {@link Hlc#endOf} a time at which a clock of the cluster is known to
   * have been wrong.
   */
  public ReadOptions atHlc(Hlc hlc) {
    return at(new Moment(0, 0, hlc.bits(), null));
  }

  /**
   * Sees the state that the holder of a token left: the last one before the token ended, or the
   * newest one while it is live. It still has the keys that were deleted with the holder's lease.
   * The store remembers the newest 16 tokens of each fence.
   */
  public ReadOptions asOfToken(FenceToken token) {
    return at(new Moment(0, 0, 0, token));
  }

  private ReadOptions at(Moment other) {
    return new ReadOptions(stale, other, tokens, timeout, hedgeAfter);
  }

  /** Replaces the client's timeout for this call. */
  public ReadOptions withTimeout(Duration timeout) {
    return new ReadOptions(stale, moment, tokens, Timeouts.requirePositive(timeout), hedgeAfter);
  }

  /**
   * If a stale read takes longer than this, the client also sends it to a second node; the first
   * answer counts. Choose a delay that few reads exceed, such as their 95th percentile. The client
   * has a budget for second requests and retries: one for every ten calls, plus ten a second.
   *
   * @throws IllegalStateException unless the read is {@link #stale}
   */
  public ReadOptions hedgedAfter(Duration delay) {
    if (!stale) {
      throw new IllegalStateException(
          "only a stale read can go to a second node; begin with ReadOptions.stale()");
    }
    return new ReadOptions(true, moment, tokens, timeout, Timeouts.requirePositive(delay));
  }

  boolean isStale() {
    return stale;
  }

  long revisionOrZero() {
    return moment.revision();
  }

  long clusterOrZero() {
    return moment.cluster();
  }

  long hlcBitsOrZero() {
    return moment.hlcBits();
  }

  Optional<FenceToken> asOf() {
    return Optional.ofNullable(moment.token());
  }

  List<FenceToken> tokens() {
    return tokens;
  }

  Duration hedgeAfter() {
    return hedgeAfter;
  }

  Optional<Duration> timeout() {
    return Optional.ofNullable(timeout);
  }
}
