package dev.palisade.kv.edge.admission;

import dev.palisade.kv.edge.observe.EdgeFigures;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.proto.kv.Result;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the bytes of answers that clients have not read yet, from the creation of an answer until
 * its connection has sent it. Each connection has a share. Beyond it, the node refuses the
 * connection's reads and stops reading from its streams. It never refuses the answer to an applied
 * mutation: it reserves room for a long one before it proposes the command. If answers pile up
 * beyond twice the share, it closes the connection. Thread-safe.
 */
public final class AnswerMemory {
  /** An answer up to this size counts as small. */
  private static final long SMALL_BYTES = 16 << 10;

  /** Large answers leave a quarter of the memory to small ones. */
  private static final int LARGE_PARTS_OF_FOUR = 3;

  private static final int SHARES = 4;

  /** An event with its previous value. */
  private static final long MOST_OVERSIZE_BYTES = 2L * Limits.LARGEST_VALUE_BYTES;

  /**
   * The largest answer so far that its values have taken beyond the usual limit. Every connection
   * may hold one more.
   */
  private final AtomicLong oversizeBytes = new AtomicLong();

  private final long mostBytes;
  private final Connections connections;
  private final Gauge heldBytes = new Gauge("unread bytes of answers");

  /** For answers to commands that are not applied yet. */
  private final Gauge reservedBytes = new Gauge("reserved bytes of answers");

  /** The approximate limit for all connections together. */
  public AnswerMemory(long mostBytes, Connections connections) {
    this.mostBytes = mostBytes;
    this.connections = connections;
  }

  /** How much one connection may hold before it has to wait. */
  public long shareBytes() {
    return mostBytes / SHARES;
  }

  /**
   * How much a connection may take only to be faster: a quarter of its share, and nothing once all
   * connections together hold one share. So this keeps no other answer out.
   */
  public long spareBytes() {
    return heldBytes.get() + reservedBytes.get() < shareBytes() ? shareBytes() / SHARES : 0;
  }

  long heldBytes() {
    return heldBytes.get();
  }

  public EdgeFigures.Share share() {
    return new EdgeFigures.Share(heldBytes.get() + reservedBytes.get(), mostBytes);
  }

  public static boolean isSmall(Result result) {
    return result.getSerializedSize() + ListOverhead.of(result) <= SMALL_BYTES;
  }

  /** Whether an answer to this connection may be built now. */
  public boolean hasRoom(Connection connection, boolean isSmall) {
    if (connection.heldBytes() + (isSmall ? 0 : connection.overheadBytes()) >= shareBytes()) {
      return false;
    }
    long most = isSmall ? mostBytes : mostBytes / SHARES * LARGE_PARTS_OF_FOUR;
    long reserved = isSmall ? 0 : reservedBytes.get();
    if (heldBytes.get() + reserved < most) {
      return true;
    }
    connections.memoryIsShort();
    return false;
  }

  /**
   * Reserves room for a long answer; returns false if there is not enough. A connection without
   * answers may exceed its share with one. {@link #unreserve} follows once the answer is counted,
   * or if there will be none.
   */
  public boolean reserve(Connection connection, long bytes) {
    long ofConnection = connection.reserve(bytes) + connection.heldBytes();
    long all = reservedBytes.add(bytes) + heldBytes.get();
    if (isWithin(ofConnection, bytes, shareBytes())
        && isWithin(all, bytes, mostBytes / SHARES * LARGE_PARTS_OF_FOUR)) {
      return true;
    }
    unreserve(connection, bytes);
    return false;
  }

  private static boolean isWithin(long taken, long justNow, long most) {
    return taken < most || taken == justNow;
  }

  /** Like {@link #reserve}, for bytes that exist already and have a limit of their own. */
  public void reserveAnyway(Connection connection, long bytes) {
    reservedBytes.add(bytes);
    connection.reserve(bytes);
  }

  public void unreserve(Connection connection, long bytes) {
    reservedBytes.add(-bytes);
    connection.reserve(-bytes);
  }

  /** Counts an answer that was created; {@link #release} follows once it was sent or dropped. */
  public void hold(Connection connection, long bytes) {
    long all = heldBytes.add(bytes);
    if (bytes > Limits.ANSWER_BYTES) {
      oversizeBytes.accumulateAndGet(Math.min(bytes, MOST_OVERSIZE_BYTES), Math::max);
    }
    long most = 2 * shareBytes() + oversizeBytes.get();
    if (connection.hold(bytes) > most) {
      connection.close(
          "%,d bytes of answers wait for it, more than %,d"
              .formatted(connection.heldBytes(), most));
    } else if (all > 2 * mostBytes) {
      connections.closeGreediest(2 * mostBytes);
    }
  }

  /**
   * Counts the {@link ListOverhead} of a result until it is serialized; {@link #releaseOverhead}
   * follows. That of a large one only keeps out further large ones: it must not close a connection,
   * or else a long list of short items could not be read.
   */
  public void holdOverhead(Connection connection, Result result) {
    addOverhead(connection, result, 1);
  }

  public void releaseOverhead(Connection connection, Result result) {
    addOverhead(connection, result, -1);
  }

  private void addOverhead(Connection connection, Result result, int sign) {
    long bytes = sign * ListOverhead.of(result);
    if (bytes == 0) {
      return;
    }
    if (isSmall(result)) {
      heldBytes.add(bytes);
      connection.hold(bytes);
    } else {
      reservedBytes.add(bytes);
      connection.addOverhead(bytes);
    }
  }

  public void release(Connection connection, long bytes) {
    heldBytes.add(-bytes);
    connection.hold(-bytes);
  }
}
