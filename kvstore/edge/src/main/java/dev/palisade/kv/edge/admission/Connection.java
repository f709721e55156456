package dev.palisade.kv.edge.admission;

import dev.palisade.kv.access.Policy;
import dev.palisade.kv.access.Proof;
import dev.palisade.proto.kv.ClientName;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A client's connection, and how much memory this node uses for it. Thread-safe. */
public abstract class Connection {
  /** Assumed for a lease whose time to live no answer on this connection has shown. */
  private static final long UNKNOWN_TTL_MILLIS = 3_600_000;

  /** Ten years, so that times can be compared without an overflow. */
  private static final long LONGEST_TTL_MILLIS = 315_360_000_000L;

  private static final int MOST_NAME_CHARS = 80;

  private final Gauge heldBytes = new Gauge("unread bytes of a connection");
  private final Gauge reservedBytes = new Gauge("reserved bytes of a connection");
  private final Gauge overheadBytes = new Gauge("overhead of the lists of a connection");
  private final AtomicLong partialBytes = new AtomicLong();
  private final Gauge longReads = new Gauge("long reads of a connection");
  private final Use use = new Use();
  private final Use renewalUse = new Use();
  private final Use waitingUse = new Use();

  /** By class, what waits to begin; used by turns that serve clients only. */
  private final @Nullable ConnectionQueue[] flows = new ConnectionQueue[WorkClass.values().length];

  /** Used by turns that serve clients only; 0 until its first call is forwarded. */
  private long forwardedAs;

  /** Where it must report that it holds bytes; null if it has done so, or is not open. */
  volatile @Nullable Connections reportsTo;

  private volatile @Nullable String library;

  /** That of its last caller, which all notes about that caller share. */
  private volatile @Nullable ClientName name;

  // Guarded by this.
  private long longestTtlMillis;
  private long leasedUntilNanos;

  // Written by the connection's own thread only.
  private volatile long writtenBytes;

  /** Whether this node has held nothing for it at some moment since the last check. */
  private volatile boolean wasIdle;

  // State of the last check; used by one thread at a time.
  private long writtenAtLook;
  private long progressNanos;

  /** What the operations in flight of a connection use. Thread-safe. */
  public static final class Use {
    final Gauge operations = new Gauge("operations of a connection");
    final Gauge bytes = new Gauge("bytes in flight of a connection");

    /** These also count among the bytes. */
    final Gauge largeBytes = new Gauge("bytes of large operations of a connection");

    private Use() {}
  }

  public Connection(long nowNanos) {
    this.progressNanos = nowNanos;
    leasedUntilNanos = nowNanos;
  }

  /** Ends the connection and all its streams and calls. Must not block. */
  public abstract void close(String why);

  /**
   * Its client wants something that lasts, such as a lease. Returns why the node cannot keep this
   * connection for that; null if it can. Only in a turn that serves clients.
   */
  public @Nullable String askToStay() {
    return null;
  }

  /**
   * Whether its bytes may still wait for this node's turn to send. Only in a turn that serves
   * clients.
   */
  public boolean waitsForNode() {
    return false;
  }

  /** Its client was granted a lease, or has renewed one. */
  public final synchronized void leased(long nowNanos, long ttlMillis) {
    longestTtlMillis = Math.max(longestTtlMillis, ttlMillis);
    long until = nowNanos + Math.min(ttlMillis, LONGEST_TTL_MILLIS) * 1_000_000;
    if (until - leasedUntilNanos > 0) {
      leasedUntilNanos = until;
    }
  }

  /** The same for a renewal whose answer has no time to live. */
  public final synchronized void leased(long nowNanos) {
    leased(nowNanos, longestTtlMillis > 0 ? longestTtlMillis : UNKNOWN_TTL_MILLIS);
  }

  /** When the last of those leases ends unless it is renewed. */
  public final synchronized long leasedUntilNanos() {
    return leasedUntilNanos;
  }

  /** The address of the client, for people; empty if unknown. */
  public String from() {
    return "";
  }

  /** Asks at the first call for the header user-agent; empty if there is none. */
  public final void learnLibrary(Supplier<String> userAgent) {
    if (library == null) {
      library = shortened(userAgent.get());
    }
  }

  /** Names a caller on this connection for operators. */
  public final ClientName nameOf(Proof proof, Policy policy) {
    String user = shortened(userOf(proof, policy));
    ClientName known = name;
    if (known == null || !known.getUser().equals(user)) {
      known =
          ClientName.newBuilder()
              .setUser(user)
              .setAddress(from())
              .setLibrary(Objects.requireNonNullElse(library, ""))
              .build();
      name = known;
    }
    return known;
  }

  /** The principal, or the name in a certificate that belongs to no principal. */
  public static String userOf(Proof proof, Policy policy) {
    String principal = policy.callerOf(proof).owner();
    return principal.isEmpty() && proof instanceof Proof.Certificate(var name, _)
        ? name
        : principal;
  }

  private static String shortened(String text) {
    return text.substring(0, Math.min(text.length(), MOST_NAME_CHARS));
  }

  /** What the connections of one machine have in common, in hexadecimal; empty if unknown. */
  public String network() {
    return "";
  }

  /** The number under which the leader knows this connection; the first call draws it. */
  public final long forwardedAs(LongSupplier fresh) {
    if (forwardedAs == 0) {
      forwardedAs = fresh.getAsLong();
    }
    return forwardedAs;
  }

  /** Adds or subtracts bytes of messages that have arrived only in part. */
  public final void holdPartial(long bytes) {
    noteIfIdle();
    partialBytes.addAndGet(bytes);
    reportHolding();
  }

  /** All bytes that this node holds for this connection. */
  public final long allBytes() {
    return heldBytes.get() + partialBytes.get();
  }

  /** Adds or subtracts a long read; returns the new number. */
  public final long addLongReads(int change) {
    return longReads.add(change);
  }

  /** Whether an operation of this connection is in flight. */
  public final boolean isBusy() {
    return use.operations.get() > 0
        || renewalUse.operations.get() > 0
        || waitingUse.operations.get() > 0;
  }

  /** What its operations use, apart from renewals and waiting calls. */
  public final Use use() {
    return use;
  }

  /** What its {@linkplain WorkClass#isUrgent urgent} operations use. */
  public final Use renewalUse() {
    return renewalUse;
  }

  /** What its calls use that wait for a change of a lock. */
  public final Use waitingUse() {
    return waitingUse;
  }

  /** What waits to begin in this class. */
  final ConnectionQueue flow(WorkClass kind) {
    ConnectionQueue flow = flows[kind.ordinal()];
    if (flow == null) {
      flow = new ConnectionQueue();
      flows[kind.ordinal()] = flow;
    }
    return flow;
  }

  /** A queue of this connection that is backed up; null if none is. */
  public final @Nullable ConnectionQueue backedUp() {
    for (ConnectionQueue flow : flows) {
      if (flow != null && flow.isBackedUp()) {
        return flow;
      }
    }
    return null;
  }

  /** The client has read this many more bytes. Called by the connection's own thread. */
  public final void wrote(long bytes) {
    writtenBytes += bytes;
  }

  /**
   * More of a request has arrived. That is progress too, unless an answer waits. On the same
   * thread.
   */
  public final void uploaded(long bytes) {
    if (heldBytes() == 0) {
      wrote(bytes);
    }
  }

  /** How much the client has read so far. */
  public final long writtenBytes() {
    return writtenBytes;
  }

  /** Bytes of answers that the client has not read. */
  public final long heldBytes() {
    return heldBytes.get();
  }

  /** Adds or subtracts bytes of unread answers; returns the new number. */
  final long hold(long bytes) {
    noteIfIdle();
    long held = heldBytes.add(bytes);
    reportHolding();
    return held;
  }

  private void reportHolding() {
    Connections all = reportsTo;
    if (all != null) {
      all.holds(this);
    }
  }

  private void noteIfIdle() {
    if (!wasIdle && allBytes() == 0) {
      wasIdle = true;
    }
  }

  /** The {@link ListOverhead} of its large answers that are not serialized yet. */
  final long overheadBytes() {
    return overheadBytes.get();
  }

  final void addOverhead(long bytes) {
    overheadBytes.add(bytes);
  }

  /** Adds bytes for answers whose size is not known yet; returns what is reserved now. */
  final long reserve(long bytes) {
    return reservedBytes.add(bytes);
  }

  /**
   * For how many nanoseconds the client has read almost nothing although this node has data for it;
   * 0 if it makes progress. The time counts from the first check that finds the data. One caller at
   * a time.
   *
   * @param leastBytes how much it must read between two checks; an idle connection may read a
   *     little less
   * @param excusedNanos for how long since the last check this node could send nothing
   */
  final long stalledNanos(long nowNanos, long leastBytes, long excusedNanos) {
    long written = writtenBytes;
    progressNanos += Math.min(excusedNanos, nowNanos - progressNanos);
    if (allBytes() == 0 || wasIdle || written - writtenAtLook >= leastBytes) {
      wasIdle = false;
      writtenAtLook = written;
      progressNanos = nowNanos;
    }
    return nowNanos - progressNanos;
  }
}
