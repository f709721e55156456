package dev.palisade.kv.server.observe;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.palisade.proto.kv.LogLine;
import dev.palisade.proto.kv.NodeEvent;
import org.slf4j.LoggerFactory;
import org.slf4j.event.KeyValuePair;

/** Remembers the newest lines of this process's log, wherever else they are written. */
public final class LogTail extends AppenderBase<ILoggingEvent> {
  private static final int MOST_CHARACTERS = 2_000;

  private final RecentEvents events;

  private LogTail(RecentEvents events) {
    this.events = events;
  }

  /** Begins, and continues until {@link #stop}. Attached last, it sees the ids of events. */
  public static LogTail into(RecentEvents events) {
    LogTail tail = new LogTail(events);
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    tail.setContext(context);
    tail.start();
    context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(tail);
    return tail;
  }

  @Override
  protected void append(ILoggingEvent event) {
    if (!event.getLevel().isGreaterOrEqual(Level.INFO)) {
      return;
    }
    String message = event.getFormattedMessage();
    events.add(
        NodeEvent.newBuilder()
            .setLog(
                LogLine.newBuilder()
                    .setLevel(event.getLevel().toString())
                    .setId(idOf(event))
                    .setMessage(
                        message.length() > MOST_CHARACTERS
                            ? message.substring(0, MOST_CHARACTERS) + "…"
                            : message)));
  }

  private static String idOf(ILoggingEvent event) {
    if (event.getKeyValuePairs() != null) {
      for (KeyValuePair pair : event.getKeyValuePairs()) {
        if (pair.key.equals("event")) {
          return String.valueOf(pair.value);
        }
      }
    }
    return "";
  }

  @Override
  public void stop() {
    ((LoggerContext) LoggerFactory.getILoggerFactory())
        .getLogger(Logger.ROOT_LOGGER_NAME)
        .detachAppender(this);
    super.stop();
  }
}
