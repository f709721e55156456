package dev.palisade.cli;

import dev.palisade.cli.watchdog.Libc;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells systemd when a node has started and when it stops, as sd_notify(3) describes: one datagram
 * to the socket that {@code NOTIFY_SOCKET} names. Calls C, because Java has no datagrams for such
 * sockets. Does nothing if systemd did not start the node.
 */
final class ServiceNotice {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");
  private static final String VARIABLE = "NOTIFY_SOCKET";

  static final int AF_UNIX = 1;
  static final int SOCK_DGRAM = 2;
  static final int SOCK_CLOEXEC = 0x80000;
  private static final int MSG_NOSIGNAL = 0x4000;

  /** The family, then the path. */
  private static final int LONGEST_PATH = 107;

  private static final int ADDRESS_BYTES = 2 + LONGEST_PATH + 1;

  private final String socket;

  private ServiceNotice(String socket) {
    this.socket = socket;
  }

  /** Creates a sender to the socket in these environment variables, if any. */
  static ServiceNotice of(Map<String, String> variables) {
    return new ServiceNotice(variables.getOrDefault(VARIABLE, ""));
  }

  /** Sends an assignment such as {@code READY=1}. A failure is only logged. */
  void send(String assignment) {
    if (socket.isEmpty()) {
      return;
    }
    try (Arena arena = Arena.ofConfined()) {
      byte[] text = assignment.getBytes(StandardCharsets.UTF_8);
      if (send(arena, arena.allocateFrom(ValueLayout.JAVA_BYTE, text)) != text.length) {
        LOG.warn("could not tell systemd {}: {} takes no messages", assignment, socket);
      }
    }
  }

  private int send(Arena arena, MemorySegment message) {
    MemorySegment address = address(arena, socket);
    int descriptor = Libc.call("socket", AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    int sent =
        Libc.call(
            "sendto",
            descriptor,
            message.address(),
            message.byteSize(),
            MSG_NOSIGNAL,
            address.address(),
            address.byteSize());
    Libc.call("close", descriptor);
    return sent;
  }

  /** The address of a socket; a name that begins with @ belongs to a socket without a file. */
  static MemorySegment address(Arena arena, String socket) {
    byte[] path = socket.getBytes(StandardCharsets.UTF_8);
    if (path.length > LONGEST_PATH) {
      throw new IllegalArgumentException(
          VARIABLE
              + " is "
              + path.length
              + " bytes long; at most "
              + LONGEST_PATH
              + " are allowed");
    }
    MemorySegment address = arena.allocate(ADDRESS_BYTES);
    address.set(ValueLayout.JAVA_SHORT, 0, (short) AF_UNIX);
    MemorySegment.copy(path, 0, address, ValueLayout.JAVA_BYTE, 2, path.length);
    boolean isAbstract = path[0] == '@';
    if (isAbstract) {
      address.set(ValueLayout.JAVA_BYTE, 2, (byte) 0);
    }
    // The length matters for a name without a file: zeros would belong to it.
    return address.asSlice(0, 2L + path.length + (isAbstract ? 0 : 1));
  }
}
