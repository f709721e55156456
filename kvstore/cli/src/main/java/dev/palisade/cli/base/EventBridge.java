package dev.palisade.cli.base;

import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * Passes the messages of a logger of java.util.logging on to SLF4J. It keeps the text apart from
 * what differs in it, so that {@link EventIds} recognizes the message.
 */
final class EventBridge extends Handler {
  private static final Pattern PLACE = Pattern.compile("\\{\\d}");

  @Override
  public void publish(LogRecord message) {
    boolean isWarning = message.getLevel().intValue() >= Level.WARNING.intValue();
    LoggerFactory.getLogger(message.getLoggerName())
        .atLevel(isWarning ? org.slf4j.event.Level.WARN : org.slf4j.event.Level.INFO)
        .log(PLACE.matcher(message.getMessage()).replaceAll("{}"), message.getParameters());
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}
}
