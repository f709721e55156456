package dev.palisade.kv.server.port;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.palisade.kv.admin.ClientTraffic;
import dev.palisade.kv.edge.admission.ClientLimits;
import dev.palisade.kv.edge.observe.EdgeFigures;
import java.lang.management.ManagementFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The connections and open calls that the client ports of a node share, and their traffic. */
public final class ClientCapacity {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.clients");

  /** For two databases, the log, snapshots, long answers, peers, the admin port and the JVM. */
  private static final int FILES_OF_NODE = 1_280;

  private static final int MOST_RESERVED = 128;

  /** With the reserves of both ports. */
  private static final int OTHER_FILES = FILES_OF_NODE + 2 * MOST_RESERVED;

  final ConnectionSlots slots;
  final AtomicLong openCalls = new AtomicLong();
  final LongAdder receivedBytes = new LongAdder();
  final LongAdder sentBytes = new LongAdder();
  private final int mostCalls;

  public ClientCapacity(int mostConnections, int mostCalls) {
    this.mostCalls = mostCalls;
    slots =
        new ConnectionSlots(
            mostConnections,
            "there are %,d connections, and it has been idle the longest"
                .formatted(mostConnections));
  }

  /** These limits, or fewer connections and a warning if this process may not open enough files. */
  public static ClientCapacity of(ClientLimits limits) {
    long files = mostFiles();
    int connections = connectionsWithin(files, limits.connections());
    if (files >= 0 && files < limits.connections() + OTHER_FILES) {
      LOG.warn(
          "the limit of {} open files is enough for only {} of {} connections; raise it to {}",
          files,
          Math.max(0, files - OTHER_FILES),
          limits.connections(),
          limits.connections() + OTHER_FILES);
    }
    return new ClientCapacity(connections, limits.calls());
  }

  /**
   * The file descriptors that neither the node nor its clients need; negative if they lack some.
   */
  public static long spareFiles(ClientLimits limits) {
    return mostFiles() - limits.connections() - OTHER_FILES;
  }

  private static long mostFiles() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
        ? system.getMaxFileDescriptorCount()
        : -1;
  }

  /**
   * Clients get what the node leaves. A small database needs few files, so a low limit still gives
   * them seven eighths of it, up to the connections of a node of 640 MiB.
   *
   * @param files negative if there is no limit
   */
  static int connectionsWithin(long files, int planned) {
    long least = Math.min(files - files / 8, ClientLimits.STANDARD.connections());
    return files < 0 ? planned : Math.clamp(Math.max(files - OTHER_FILES, least), 1, planned);
  }

  /** For the connections of one port that find no slot. */
  ConnectionSlots newReserve() {
    return new ConnectionSlots(
        Math.clamp(slots.most() / 4, 1, MOST_RESERVED),
        "there are %,d connections, and its time in the reserve is over".formatted(slots.most()));
  }

  /** The share of the connections and calls that is in use; each counts half. */
  double use() {
    return ((double) slots.used() / slots.most() + (double) openCalls.get() / mostCalls) / 2;
  }

  public int mostCalls() {
    return mostCalls;
  }

  /** Without the connections in the reserves. Any thread may ask. */
  public ClientTraffic traffic() {
    return new ClientTraffic(
        new EdgeFigures.Share(slots.used(), slots.most()),
        new EdgeFigures.Share(openCalls.get(), mostCalls),
        receivedBytes.sum(),
        sentBytes.sum());
  }
}
