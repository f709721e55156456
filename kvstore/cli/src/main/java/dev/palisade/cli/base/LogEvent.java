package dev.palisade.cli.base;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Something that a node logs as a warning or an error. {@code events.txt} lists all of them.
 *
 * @param id never changes, even if the message does
 * @param message as in the source, with {@code {}} for the variable parts
 * @param cause why it happens
 * @param remedy what to do
 */
public record LogEvent(String id, String message, String cause, String remedy) {
  private static final int LINES = 4;

  /** All events, in the order of the file. */
  public static List<LogEvent> all() {
    List<LogEvent> all = new ArrayList<>();
    String text =
        text().lines().filter(line -> !line.startsWith("#")).collect(Collectors.joining("\n"));
    for (String event : text.strip().split("\n\n+")) {
      String[] lines = event.split("\n");
      if (lines.length != LINES) {
        throw new IllegalStateException("an event has four lines, but this one has not: " + event);
      }
      all.add(new LogEvent(lines[0], lines[1], lines[2], lines[3]));
    }
    return all;
  }

  private static String text() {
    try (InputStream file =
        Objects.requireNonNull(
            LogEvent.class.getResourceAsStream("events.txt"), "no events.txt on the class path")) {
      return new String(file.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
