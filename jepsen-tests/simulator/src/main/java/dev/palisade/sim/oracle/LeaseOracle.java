package dev.palisade.sim.oracle;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Compares what clients know about their leases and locks with what was applied. Not thread-safe.
 *
 * <p>A client may rely on its lease until its time to live has passed since it sent the last
 * renewal that was answered.
 */
public final class LeaseOracle {
  /** The rates of two clocks differ by at most one part in this number. */
  private static final long DRIFT = 1_000;

  /** What a client believes about a lease that has ended in the store. */
  public interface Claim {
    /** How the client's belief is wrong now; null if it is right. */
    @Nullable String fault();
  }

  /** The lease of one client, as far as it knows. */
  private static final class Lease {
    final String client;
    final long ttlNanos;
    final long grantedNanos;
    long safeUntilNanos;

    /** When the client sent the last renewal that was answered. */
    long renewedNanos;

    /** The longest time between two such renewals. */
    long pauseNanos;

    Lease(String client, long ttlNanos, long grantedNanos) {
      this.client = client;
      this.ttlNanos = ttlNanos;
      this.grantedNanos = grantedNanos;
      this.renewedNanos = grantedNanos;
    }

    void renewed(long sentNanos) {
      pauseNanos = Math.max(pauseNanos, sentNanos - renewedNanos);
      renewedNanos = Math.max(renewedNanos, sentNanos);
    }

    /**
     * Whether the store may have skipped the lease's places in lock queues. It does this if the
     * lease was not renewed for two thirds of its time to live. To allow for clocks and delays,
     * this method returns true from half of that time on.
     */
    boolean mayHaveBeenSkipped(long nowNanos) {
      return Math.max(pauseNanos, nowNanos - renewedNanos) > ttlNanos / 2;
    }
  }

  /** A client that knows that it holds a lock. */
  private record Holder(Lease lease, long token) {}

  private final LongSupplier nowNanos;
  private final HashMap<Long, Lease> leases = new HashMap<>();

  /** When each lease expired. */
  private final HashMap<Long, Long> expired = new HashMap<>();

  private final TreeSet<Long> zombies = new TreeSet<>();
  private final HashMap<Long, Claim> claims = new HashMap<>();
  private final TreeMap<String, Holder> exclusive = new TreeMap<>();

  /** The holder of each ticket, for each lock. */
  private final TreeMap<String, TreeMap<Long, Holder>> tickets = new TreeMap<>();

  LeaseOracle(LongSupplier nowNanos) {
    this.nowNanos = nowNanos;
  }

  /** An entry that expires these leases was applied for the first time. */
  void expired(List<Long> ended) {
    for (long id : ended) {
      expired.put(id, nowNanos.getAsLong());
      check(id);
      checkClaim(id);
    }
  }

  /** A client keeps this lease: from now on, what it believes is compared with the store. */
  public void claimed(long id, Claim claim) {
    claims.put(id, claim);
    checkClaim(id);
  }

  /** Checks what the client of this lease believes, for example after its process was paused. */
  public void checkClaim(long id) {
    Claim claim = claims.get(id);
    String fault = claim == null || !expired.containsKey(id) ? null : claim.fault();
    if (fault != null) {
      throw new Violation(
          Oracle.HOLDERS_KNOW, "lease %d has ended, but its holder %s".formatted(id, fault));
    }
  }

  /** Whether an entry has ended this lease because it was not renewed. */
  public boolean hasExpired(long id) {
    return expired.containsKey(id);
  }

  /** The holder of an expired lease has written with its token, and the fence has refused it. */
  public void zombieRefused(long id) {
    zombies.add(id);
  }

  /** How many holders wrote after their lease had expired, and were refused. */
  public long zombies() {
    return zombies.size();
  }

  /** How long all leases of clients have lived, in total. */
  public long leaseNanos() {
    long now = nowNanos.getAsLong();
    long sum = 0;
    for (Map.Entry<Long, Lease> each : new TreeMap<>(leases).entrySet()) {
      Lease lease = each.getValue();
      long end = expired.getOrDefault(each.getKey(), Math.min(now, lease.safeUntilNanos));
      sum += Math.max(0, end - lease.grantedNanos);
    }
    return sum;
  }

  /** A client was granted a lease, or a renewal, with a request that it sent at this time. */
  public void renewed(long id, String client, long ttlNanos, long sentNanos) {
    Lease lease = leases.computeIfAbsent(id, _ -> new Lease(client, ttlNanos, sentNanos));
    long sureNanos = ttlNanos - ttlNanos / DRIFT;
    lease.safeUntilNanos = Math.max(lease.safeUntilNanos, sentNanos + sureNanos);
    lease.renewed(sentNanos);
    check(id);
  }

  private void check(long id) {
    Lease lease = leases.get(id);
    Long at = expired.get(id);
    if (lease != null && at != null && at < lease.safeUntilNanos) {
      throw new Violation(
          Oracle.LEASE_TIME,
          "lease %d of %s lasts %d ms after each renewal, but it ended %d ms too early, at %d ms"
              .formatted(
                  id,
                  lease.client,
                  lease.ttlNanos / 1_000_000,
                  1 + (lease.safeUntilNanos - at) / 1_000_000,
                  at / 1_000_000));
    }
  }

  /** A client learned that it holds the lock. */
  public void granted(String lock, boolean isExclusive, long leaseId, long ticket, long token) {
    Lease lease = leases.get(leaseId);
    if (lease == null) {
      return;
    }
    requireOrder(lock, ticket, new Holder(lease, token));
    if (!isExclusive || lease.safeUntilNanos <= nowNanos.getAsLong()) {
      return;
    }
    Holder other = exclusive.put(lock, new Holder(lease, token));
    if (other != null
        && other.token != token
        && other.lease.safeUntilNanos > nowNanos.getAsLong()) {
      throw new Violation(
          Oracle.MUTUAL_EXCLUSION,
          "%s holds lock %s with token %d, but %s also holds it, with token %d"
              .formatted(lease.client, lock, token, other.lease.client, other.token));
    }
  }

  /** The client no longer relies on the lock. */
  public void gaveUp(String lock, long token) {
    Holder holder = exclusive.get(lock);
    if (holder != null && holder.token == token) {
      exclusive.remove(lock);
    }
  }

  /** Tokens are granted in the order of the queue, except to clients that do not renew. */
  private void requireOrder(String lock, long ticket, Holder holder) {
    TreeMap<Long, Holder> known = tickets.computeIfAbsent(lock, _ -> new TreeMap<>());
    known.put(ticket, holder);
    for (Map.Entry<Long, Holder> before : known.headMap(ticket).entrySet()) {
      requireOrder(lock, before, Map.entry(ticket, holder));
    }
    for (Map.Entry<Long, Holder> after : known.tailMap(ticket, false).entrySet()) {
      requireOrder(lock, Map.entry(ticket, holder), after);
    }
  }

  private void requireOrder(
      String lock, Map.Entry<Long, Holder> first, Map.Entry<Long, Holder> second) {
    Holder earlier = first.getValue();
    if (earlier.token >= second.getValue().token
        && !earlier.lease.mayHaveBeenSkipped(nowNanos.getAsLong())) {
      throw new Violation(
          Oracle.QUEUE_ORDER,
          "lock %s: ticket %d got token %d after ticket %d, behind it in the queue, got token %d"
              .formatted(
                  lock, first.getKey(), earlier.token, second.getKey(), second.getValue().token));
    }
  }
}
