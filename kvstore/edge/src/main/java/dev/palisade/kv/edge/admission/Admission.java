package dev.palisade.kv.edge.admission;

import dev.palisade.kv.edge.observe.EdgeFigures;
import dev.palisade.raft.Invariant;
import java.util.function.Function;

/**
 * Limits the operations in flight on this node, by number and by bytes. Beyond the limits, the node
 * refuses work at once instead of queuing it until its caller has given up. Each connection may use
 * a share of the bytes, and a smaller share for large operations, so that one client's data does
 * not delay everybody else's in the log. A connection may have at most as many operations in flight
 * as it leaves free for the others. Thread-safe.
 *
 * <p>An operation is <i>late</i> if its caller has its answer, but the node still holds it, as the
 * log does until a slow sync ends. It keeps its room. So that late operations do not keep out reads
 * and renewals, which need no disk, these may use that room again, up to a quarter of the limits.
 */
public final class Admission {
  private static final int SHARES = 4;

  /**
   * From this size on, an operation counts as large: every replica writes, reads and applies it as
   * one piece.
   */
  private static final int LARGE_BYTES = 128 << 10;

  private static final int LARGE_SHARES = 16;

  /** Up to this size, an operation counts in full even against a small limit. */
  private static final int FULLY_COUNTED_BYTES = 6 << 20;

  private final long maxOperations;
  private final long maxBytes;
  private final Function<Connection, Connection.Use> useOf;
  private final Gauge operations = new Gauge("operations in flight");
  private final Gauge bytes = new Gauge("bytes in flight");

  // These also count among those in flight.
  private final Gauge lateOperations = new Gauge("late operations");
  private final Gauge lateBytes = new Gauge("bytes of late operations");

  /**
   * Starts with nothing in flight.
   *
   * @param useOf where a connection counts what it uses here
   */
  public Admission(long maxOperations, long maxBytes, Function<Connection, Connection.Use> useOf) {
    this.maxOperations = maxOperations;
    this.maxBytes = maxBytes;
    this.useOf = useOf;
  }

  /**
   * Admits an operation of this connection and reserves room for it; returns false if there is not
   * enough. A connection with nothing in flight may exceed its share with one operation, and one
   * without a large operation in flight may exceed its share of these with one.
   */
  public boolean admit(Connection connection, long requestBytes) {
    return admit(connection, requestBytes, 0, 0);
  }

  /** The same for an operation that writes nothing, which may use the room of late ones. */
  public boolean admitRead(Connection connection, long requestBytes) {
    return admit(
        connection,
        requestBytes,
        Math.min(lateOperations.get(), maxOperations / SHARES),
        Math.min(lateBytes.get(), maxBytes / SHARES));
  }

  private boolean admit(
      Connection connection, long requestBytes, long extraOperations, long extraBytes) {
    long operationBytes = counted(requestBytes);
    Connection.Use use = useOf.apply(connection);
    long left = maxOperations + extraOperations - operations.add(1);
    if (use.operations.add(1) - 1 > left || left < 0) {
      operations.add(-1);
      use.operations.add(-1);
      return false;
    }
    long large = large(operationBytes);
    long ofConnection = use.bytes.add(operationBytes);
    long largeOfConnection = use.largeBytes.add(large);
    // A busy connection is never idle, so what fits no share must pass beside its small operations.
    boolean fitsNoShare = large > maxBytes / SHARES;
    boolean isWithinShare =
        (fitsNoShare || isWithin(ofConnection, operationBytes, maxBytes / SHARES + extraBytes))
            && (large == 0 || isWithin(largeOfConnection, large, maxBytes / LARGE_SHARES));
    if (bytes.add(operationBytes) > maxBytes + extraBytes || !isWithinShare) {
      release(connection, operationBytes);
      return false;
    }
    return true;
  }

  /** Whether less than a quarter is free. */
  public boolean isNearlyFull() {
    return operations.get() > maxOperations - maxOperations / SHARES
        || bytes.get() > maxBytes - maxBytes / SHARES;
  }

  /** Releases the room of an operation. */
  public void release(Connection connection, long requestBytes) {
    long operationBytes = counted(requestBytes);
    Connection.Use use = useOf.apply(connection);
    operations.add(-1);
    bytes.add(-operationBytes);
    use.operations.add(-1);
    use.bytes.add(-operationBytes);
    use.largeBytes.add(-large(operationBytes));
  }

  /** An operation has become late; {@link #releaseLate} follows. */
  public void keepLate(long requestBytes) {
    lateOperations.add(1);
    lateBytes.add(counted(requestBytes));
  }

  public void releaseLate(Connection connection, long requestBytes) {
    lateOperations.add(-1);
    lateBytes.add(-counted(requestBytes));
    release(connection, requestBytes);
  }

  public boolean hasLate() {
    return lateOperations.get() > 0;
  }

  /** Checks at the end that everything admitted was answered. */
  public void requireNone() {
    long operationsLeft = operations();
    long bytesLeft = bytes.get() - lateBytes.get();
    Invariant.check(
        operationsLeft == 0,
        "every admitted operation must be released at the end: operations, bytes left",
        operationsLeft,
        bytesLeft);
    Invariant.check(
        bytesLeft == 0,
        "every admitted byte must be released at the end: operations, bytes left",
        operationsLeft,
        bytesLeft);
  }

  /** Another node's settings may allow more than this limit; such operations pass one at a time. */
  private long counted(long requestBytes) {
    return Math.min(requestBytes, Math.max(FULLY_COUNTED_BYTES, maxBytes - maxBytes / SHARES));
  }

  private static boolean isWithin(long ofConnection, long operationBytes, long shareBytes) {
    return ofConnection <= shareBytes || ofConnection == operationBytes;
  }

  private static long large(long operationBytes) {
    return operationBytes >= LARGE_BYTES ? operationBytes : 0;
  }

  /** Those that have no answer yet. */
  public long operations() {
    return operations.get() - lateOperations.get();
  }

  public EdgeFigures.Share operationsShare() {
    return new EdgeFigures.Share(operations.get(), maxOperations);
  }

  public EdgeFigures.Share bytesShare() {
    return new EdgeFigures.Share(bytes.get(), maxBytes);
  }

  /**
   * Why an operation of this connection was not admitted. It does not use a format string, which
   * would cost more than the rest of the refusal.
   */
  public String refusal(Connection connection) {
    Connection.Use use = useOf.apply(connection);
    return "too much is in flight: "
        + (operations.get() + " operations with " + bytes.get() + " bytes on this node")
        + (hasLate() ? ", of which " + lateOperations.get() + " have outlasted their calls;" : ";")
        + (" on this connection " + use.operations.get() + " operations with ")
        + (use.bytes.get() + " of " + maxBytes / SHARES + " bytes, and ")
        + (use.largeBytes.get() + " of " + maxBytes / LARGE_SHARES)
        + " bytes in operations of 128 KiB and more";
  }
}
