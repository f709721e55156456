package dev.palisade.client;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.LockMode;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How a lock is acquired. Immutable.
 *
 * <pre>{@code
 * AcquireOptions.ttl(Duration.ofSeconds(10)).wait(Duration.ofMinutes(1)).holder("worker-1")
 * }</pre>
 */
public final class AcquireOptions {
  private record Share(LockMode mode, long permits, long limit, boolean isEtcd) {
    Share {
      if (isEtcd && mode != LockMode.EXCLUSIVE) {
        throw new IllegalArgumentException(
            "an etcd lock has one holder; for a shared lock or permits, take a native lock");
      }
    }
  }

  private static final AcquireOptions STANDARD =
      new AcquireOptions(
          Duration.ofSeconds(10),
          null,
          "process " + ProcessHandle.current().pid(),
          new Share(LockMode.EXCLUSIVE, 0, 0, false),
          Probes.NONE,
          List.of());

  /** A longer wait is the same for every program, and would overflow as nanoseconds. */
  private static final Duration LONGEST_WAIT = Duration.ofDays(36_500);

  private final Duration ttl;
  private final @Nullable Duration wait;
  private final String holder;
  private final Share share;
  private final Probes probes;
  private final List<ByteString> readKeys;

  private AcquireOptions(
      Duration ttl,
      @Nullable Duration wait,
      String holder,
      Share share,
      Probes probes,
      List<ByteString> readKeys) {
    if (share.mode() == LockMode.PERMITS && !readKeys.isEmpty()) {
      throw new IllegalArgumentException(
          "holders of permits write at the same time, so a value that came with the lock may be old;"
              + " leave out reading()");
    }
    this.ttl = ttl;
    this.wait = wait;
    this.holder = holder;
    this.share = share;
    this.probes = probes;
    this.readKeys = readKeys;
  }

  /** One holder at a time, a TTL of 10 s, and no limit for the wait. */
  public static AcquireOptions standard() {
    return STANDARD;
  }

  /**
   * As {@link #standard}, with another time to live: how long the lock stays with a holder that no
   * longer renews it, 1 ms to 10 years. It is also how long a failure may go unnoticed.
   */
  public static AcquireOptions ttl(Duration ttl) {
    return STANDARD.withTtl(ttl);
  }

  /** Replaces the time to live, see {@link #ttl}, and keeps the other options. */
  public AcquireOptions withTtl(Duration ttl) {
    return new AcquireOptions(LeaseRequests.requireTtl(ttl), wait, holder, share, probes, readKeys);
  }

  /**
   * Gives up after this long; zero gives up at once if the lock is held. Default: waits without a
   * limit.
   *
   * <p>If the store does not answer, the attempt fails after this time too, but not before 2 s, so
   * that it survives a change of leader. Zero stands for the timeout of the client then. Without a
   * limit, the attempt outlasts every outage.
   */
  public AcquireOptions wait(Duration wait) {
    if (wait.isNegative()) {
      throw new IllegalArgumentException("the time to wait must not be negative, was " + wait);
    }
    Duration limit = wait.compareTo(LONGEST_WAIT) < 0 ? wait : LONGEST_WAIT;
    return new AcquireOptions(ttl, limit, holder, share, probes, readKeys);
  }

  /** Waits without a limit. */
  AcquireOptions patiently() {
    return new AcquireOptions(ttl, null, holder, share, probes, readKeys);
  }

  /** Free text of up to 256 bytes that refusals, lists and observers show. */
  public AcquireOptions holder(String holder) {
    return new AcquireOptions(ttl, wait, Utf8.checked("holder", holder), share, probes, readKeys);
  }

  /**
   * Shares the lock with other holders that use this option: the read lock of a read-write lock.
   * Its token proves no write below a protected prefix.
   */
  public AcquireOptions shared() {
    return new AcquireOptions(
        ttl, wait, holder, new Share(LockMode.SHARED, 0, 0, share.isEtcd()), probes, readKeys);
  }

  /**
   * Takes permits of a semaphore.
   *
   * @param permits at least 1
   * @param limit the number of permits; all clients of a semaphore should give the same one
   */
  public AcquireOptions permits(long permits, long limit) {
    if (permits < 1 || permits > limit) {
      throw new IllegalArgumentException(
          "permits must be 1 to the limit of " + limit + ", was " + permits);
    }
    return new AcquireOptions(
        ttl,
        wait,
        holder,
        new Share(LockMode.PERMITS, permits, limit, share.isEtcd()),
        probes,
        readKeys);
  }

  /**
   * Takes the lock that {@code etcdctl lock} and the files for Python, Go and Node take, in place
   * of the native lock of that name. The two kinds exclude each other, and take turns. A write with
   * its token proves the lock's key, as {@link Fences#protectByLock(String, String)} demands.
   *
   * @throws IllegalArgumentException together with {@link #shared} or {@link #permits(long, long)}
   */
  public AcquireOptions etcd() {
    return new AcquireOptions(
        ttl, wait, holder, new Share(share.mode(), 0, 0, true), probes, readKeys);
  }

  /**
   * Asks for the values of these keys with the lock, so that {@link LockHandle#read} needs no call.
   * Replaces the keys of an earlier call. An {@link #etcd} lock brings no values.
   *
   * @param keys at most 16
   * @throws IllegalArgumentException together with {@link #permits(long, long)}
   */
  public AcquireOptions reading(String... keys) {
    return reading(Arrays.stream(keys).map(Bytes::of).toList());
  }

  /** As {@link #reading(String...)}. */
  public AcquireOptions reading(List<Bytes> keys) {
    return new AcquireOptions(
        ttl, wait, holder, share, probes, keys.stream().map(Bytes::content).toList());
  }

  List<ByteString> readKeys() {
    return readKeys;
  }

  boolean isExclusive() {
    return share.mode() == LockMode.EXCLUSIVE;
  }

  /** Whether a holder with these options has all that the others ask for. */
  boolean covers(AcquireOptions others) {
    return share.equals(others.share) || (isExclusive() && isEtcd() == others.isEtcd());
  }

  boolean isEtcd() {
    return share.isEtcd();
  }

  /**
   * Renews the lock, and the place in its queue, only while a probe reports that the holder makes
   * progress; with several probes, while all of them do. A {@link ProgressProbe} counts from the
   * moment when the lock is granted. Default: renews always.
   */
  public AcquireOptions renewWhile(LeaseProbe another) {
    return new AcquireOptions(ttl, wait, holder, share, probes.and(another), readKeys);
  }

  /** Only the time to live, the holder and the probes: what a candidate of an election uses. */
  AcquireOptions ofCandidate() {
    if (isEtcd()) {
      throw new IllegalArgumentException(
          "an election is always native; leave out etcd(), or take the lock with locks()");
    }
    return new AcquireOptions(ttl, null, holder, STANDARD.share, probes, List.of());
  }

  Duration ttl() {
    return ttl;
  }

  /** How long to wait; empty for no limit. */
  Optional<Duration> waitLimit() {
    return Optional.ofNullable(wait);
  }

  boolean waitsNot() {
    return wait != null && wait.isZero();
  }

  String holder() {
    return holder;
  }

  LockMode mode() {
    return share.mode();
  }

  long permits() {
    return share.permits();
  }

  long limit() {
    return share.limit();
  }

  Probes probes() {
    return probes;
  }
}
