package dev.palisade.cli;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.watchdog.Libc;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The socket at which systemd hears from a service. */
public final class NoticeSocket implements AutoCloseable {
  private static final int SOCK_NONBLOCK = 0x800;

  private final int descriptor =
      Libc.call(
          "socket",
          ServiceNotice.AF_UNIX,
          ServiceNotice.SOCK_DGRAM | ServiceNotice.SOCK_CLOEXEC | SOCK_NONBLOCK,
          0);
  private final List<String> heard = new ArrayList<>();

  public NoticeSocket(String name) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment address = ServiceNotice.address(arena, name);
      assertThat(Libc.call("bind", descriptor, address.address(), address.byteSize())).isZero();
    }
  }

  /** All assignments so far. */
  public synchronized List<String> heard() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment message = arena.allocate(256);
      long length;
      while ((length = Libc.call("read", descriptor, message.address(), message.byteSize())) > 0) {
        new String(message.asSlice(0, length).toArray(JAVA_BYTE), StandardCharsets.UTF_8)
            .lines()
            .forEach(heard::add);
      }
    }
    return List.copyOf(heard);
  }

  @Override
  public void close() {
    Libc.call("close", descriptor);
  }
}
