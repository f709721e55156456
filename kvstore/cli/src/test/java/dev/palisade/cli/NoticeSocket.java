package dev.palisade.cli;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The socket at which systemd hears from a service. */
public final class NoticeSocket implements AutoCloseable {
  private static final int SOCK_NONBLOCK = 0x800;

  private final int descriptor =
      (int)
          call(
              ServiceNotice.function("socket", 3),
              1,
              ServiceNotice.socketKind() | SOCK_NONBLOCK,
              0);
  private final List<String> heard = new ArrayList<>();

  public NoticeSocket(String name) {
    MethodHandle bind =
        ServiceNotice.function(
            "bind", FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT));
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment address = ServiceNotice.address(arena, name);
      assertThat(call(bind, descriptor, address, (int) address.byteSize())).isZero();
    }
  }

  /** All assignments so far. */
  public synchronized List<String> heard() {
    MethodHandle read =
        ServiceNotice.function(
            "read", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG));
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment message = arena.allocate(256);
      long length;
      while ((length = call(read, descriptor, message, message.byteSize())) > 0) {
        new String(message.asSlice(0, length).toArray(JAVA_BYTE), StandardCharsets.UTF_8)
            .lines()
            .forEach(heard::add);
      }
    }
    return List.copyOf(heard);
  }

  @Override
  public void close() {
    call(ServiceNotice.function("close", 1), descriptor);
  }

  private static long call(MethodHandle function, Object... arguments) {
    try {
      return ((Number) function.invokeWithArguments(arguments)).longValue();
    } catch (Throwable e) {
      throw new AssertionError("calling C failed", e);
    }
  }
}
