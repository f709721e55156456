package dev.palisade.cli.base;

import ch.qos.logback.classic.pattern.ClassicConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import dev.palisade.raft.LogLimiter;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.KeyValuePair;

/**
 * Writes log messages to standard output. If a message is a {@link LogEvent}, it adds the id: for
 * programs as the field {@code event}, for people in front of the message. It leaves out events
 * that repeat too often, and reports their number with the next one.
 */
final class EventIds extends ConsoleAppender<ILoggingEvent> {
  private static final String ID = "event";
  private static final String LEFT_OUT = "left_out";
  private static final int MOST_A_MINUTE = 10;

  private record Known(String id, LogLimiter limit) {}

  private final Map<String, Known> known =
      LogEvent.all().stream()
          .collect(
              Collectors.toMap(
                  LogEvent::message,
                  event -> new Known(event.id(), LogLimiter.perMinute(MOST_A_MINUTE))));

  @Override
  protected void append(ILoggingEvent event) {
    Known found = known.get(event.getMessage());
    if (found != null && event instanceof LoggingEvent own) {
      long leftOut = found.limit().admit(event.getTimeStamp());
      if (leftOut == LogLimiter.LEFT_OUT) {
        return;
      }
      own.addKeyValuePair(new KeyValuePair(ID, found.id()));
      if (leftOut > 0) {
        own.addKeyValuePair(new KeyValuePair(LEFT_OUT, leftOut));
      }
    }
    super.append(event);
  }

  /** The id and a space; empty for messages without an id. */
  static final class InText extends ClassicConverter {
    @Override
    public String convert(ILoggingEvent event) {
      Object id = valueOf(event, ID);
      Object leftOut = valueOf(event, LEFT_OUT);
      if (id == null) {
        return "";
      }
      return leftOut == null ? id + " " : id + " (" + leftOut + " more were left out) ";
    }

    private static @Nullable Object valueOf(ILoggingEvent event, String name) {
      if (event.getKeyValuePairs() == null) {
        return null;
      }
      for (KeyValuePair pair : event.getKeyValuePairs()) {
        if (pair.key.equals(name)) {
          return pair.value;
        }
      }
      return null;
    }
  }
}
