package dev.palisade.cli.base;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import dev.palisade.raft.LogLimiter;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;
import org.slf4j.helpers.MessageFormatter;

/**
 * Limits the log messages of gRPC and Netty about bytes from strangers, who can cause them as often
 * as they like, each with a stack trace. Logs the first message of each logger, the second, the
 * fourth, the eighth, and so on, and each warning on one line. Does not compare messages, because
 * they may contain these bytes.
 */
final class LibraryLogLimiter extends TurboFilter {
  private static final List<String> LIBRARIES = List.of("io.grpc.", "io.netty.");

  /** Marks a warning that this filter has rewritten and must not count again. */
  private static final Marker REWRITTEN = MarkerFactory.getDetachedMarker("rewritten");

  /** By logger; at most as many as the libraries have classes. */
  private final ConcurrentHashMap<String, LogLimiter> times = new ConcurrentHashMap<>();

  @Override
  public FilterReply decide(
      @Nullable Marker marker,
      Logger logger,
      Level level,
      @Nullable String format,
      Object @Nullable [] arguments,
      @Nullable Throwable cause) {
    if (format == null
        || marker == REWRITTEN
        || !isOfALibrary(logger.getName())
        || !level.isGreaterOrEqual(logger.getEffectiveLevel())) {
      return FilterReply.NEUTRAL;
    }
    if (!times.computeIfAbsent(logger.getName(), _ -> new LogLimiter()).note(_ -> {})) {
      return FilterReply.DENY;
    }
    Throwable thrown = cause == null ? MessageFormatter.getThrowableCandidate(arguments) : cause;
    if (thrown == null || level != Level.WARN) {
      return FilterReply.NEUTRAL;
    }
    String message = MessageFormatter.basicArrayFormat(format, arguments);
    logger.warn(REWRITTEN, "{}: {}", message, thrown.toString());
    return FilterReply.DENY;
  }

  private static boolean isOfALibrary(String logger) {
    return LIBRARIES.stream().anyMatch(logger::startsWith);
  }
}
