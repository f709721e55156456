package dev.palisade.cli.base;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.pattern.ClassicConverter;
import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import dev.palisade.cli.output.Json;
import dev.palisade.cli.output.RawText;
import dev.palisade.kv.server.config.ServerConfig;
import java.nio.charset.StandardCharsets;
import java.util.logging.LogManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/**
 * Configures logging in code, which starts faster than parsing a file. A command logs nothing,
 * because it prints everything itself; a node logs to standard output.
 */
public final class Logging extends ContextAwareBase implements Configurator {
  /**
   * Our own logger. It uses java.util.logging because clients use it too. The reference keeps it
   * from being garbage-collected, which would reset its level.
   */
  private static final java.util.logging.Logger CERTIFICATES =
      java.util.logging.Logger.getLogger("palisade.tls");

  /** Logs nothing until a server enables logging. */
  @Override
  public ExecutionStatus configure(LoggerContext context) {
    context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.OFF);
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  /** Keeps libraries that log through java.util.logging from writing to standard error. */
  public static void silence() {
    LogManager.getLogManager().reset();
    LogManager.getLogManager().getLogger("").setLevel(java.util.logging.Level.OFF);
  }

  /** Logs to standard output, as the settings of a server say. */
  public static void forServer(ServerConfig.Logs settings) {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    Level level = Level.toLevel(settings.level());
    EventIds console = new EventIds();
    console.setContext(context);
    console.setEncoder(encoder(settings, context));
    console.start();
    ch.qos.logback.classic.Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.setLevel(level);
    root.addAppender(console);
    // Operators do not need the routine messages of the libraries.
    Level libraries = level.isGreaterOrEqual(Level.WARN) ? level : Level.WARN;
    context.getLogger("io.netty").setLevel(libraries);
    context.getLogger("io.grpc").setLevel(libraries);
    context.getLogger("io.opentelemetry").setLevel(Level.OFF); // The node reports lost traces.
    context.addTurboFilter(new LibraryLogLimiter());
    LogManager.getLogManager().getLogger("").setLevel(java.util.logging.Level.WARNING);
    CERTIFICATES.setLevel(java.util.logging.Level.INFO);
    CERTIFICATES.setUseParentHandlers(false);
    CERTIFICATES.addHandler(new EventBridge());
    SLF4JBridgeHandler.install();
  }

  static Encoder<ILoggingEvent> encoder(ServerConfig.Logs settings, LoggerContext context) {
    return switch (settings.format()) {
      case JSON -> {
        JsonEncoder json = new PrintableJson();
        json.setContext(context);
        json.start();
        yield json;
      }
      case TEXT -> {
        PatternLayout layout = new PatternLayout();
        layout.setContext(context);
        layout.getInstanceConverterMap().put("event", EventIds.InText::new);
        layout.getInstanceConverterMap().put("msg", PrintableMessage::new);
        layout.getInstanceConverterMap().put("ex", PrintableTrace::new);
        layout.setPattern(
            "%d{yyyy-MM-dd'T'HH:mm:ss.SSS'Z', UTC} %-5level %logger{0} - %event%msg%n%ex");
        layout.start();
        LayoutWrappingEncoder<ILoggingEvent> text = new LayoutWrappingEncoder<>();
        text.setContext(context);
        text.setLayout(layout);
        text.start();
        yield text;
      }
    };
  }

  /** A message may quote a client or a peer. */
  private static final class PrintableMessage extends ClassicConverter {
    @Override
    public String convert(ILoggingEvent event) {
      return RawText.printable(String.valueOf(event.getFormattedMessage()));
    }
  }

  private static final class PrintableJson extends JsonEncoder {
    @Override
    public byte[] encode(ILoggingEvent event) {
      String line = new String(super.encode(event), StandardCharsets.UTF_8).stripTrailing();
      return (Json.printable(line) + "\n").getBytes(StandardCharsets.UTF_8);
    }
  }

  private static final class PrintableTrace extends ThrowableProxyConverter {
    @Override
    public String convert(ILoggingEvent event) {
      return RawText.printableLines(super.convert(event));
    }
  }
}
