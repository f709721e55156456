package dev.palisade.cli.watchdog;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One end of the socket between {@code palisade lock} and its watchdog. A message is a list of
 * words with one character for each byte, and travels as a line of hexadecimal words. Each side
 * learns of the other's death from the end of the socket.
 */
final class Line {
  private static final int BUFFER_BYTES = 4_096;

  private final int descriptor;
  private boolean isClosed;

  Line(int descriptor) {
    this.descriptor = descriptor;
  }

  /** Does nothing if the other side has gone. */
  synchronized void send(List<String> words) {
    String text =
        words.stream()
            .map(word -> HexFormat.of().formatHex(word.getBytes(ISO_8859_1)))
            .collect(Collectors.joining(" ", "", "\n"));
    try (Arena arena = Arena.ofConfined()) {
      long address = arena.allocateFrom(text, ISO_8859_1).address();
      for (int sent = 0; sent < text.length() && !isClosed; ) {
        int count = Libc.call("write", descriptor, address + sent, text.length() - sent);
        if (count <= 0) {
          return;
        }
        sent += count;
      }
    }
  }

  /** Passes on each message on a thread of its own, and at the end the message {@code gone}. */
  void listen(Consumer<List<String>> listener) {
    Thread.ofPlatform()
        .daemon()
        .name("watchdog-line")
        .start(
            () -> {
              try {
                read(listener);
              } finally {
                close();
                listener.accept(List.of("gone"));
              }
            });
  }

  private void read(Consumer<List<String>> listener) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment buffer = arena.allocate(BUFFER_BYTES);
      StringBuilder text = new StringBuilder();
      int count;
      while ((count = Libc.call("read", descriptor, buffer.address(), BUFFER_BYTES)) > 0) {
        text.append(new String(buffer.asSlice(0, count).toArray(JAVA_BYTE), ISO_8859_1));
        for (int end = text.indexOf("\n"); end >= 0; end = text.indexOf("\n")) {
          listener.accept(
              Stream.of(text.substring(0, end).split(" ", -1))
                  .map(word -> new String(HexFormat.of().parseHex(word), ISO_8859_1))
                  .toList());
          text.delete(0, end + 1);
        }
      }
    }
  }

  private synchronized void close() {
    isClosed = true;
    Libc.call("close", descriptor);
  }
}
