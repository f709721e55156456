package dev.palisade.cli.base;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import dev.palisade.kv.server.config.ServerConfig.Logs;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class EventIdsTest {
  private static final String CLOCK =
      "timestamps of {} are {} ms ahead of this clock and are not merged ({} times)";

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  @Test
  void anEventCarriesItsIdInTextAndInJson() {
    log(Logs.Format.TEXT).warn(CLOCK, "n3", 812, 1);
    assertThat(written()).contains("WARN  node - P2002 timestamps of n3 are 812 ms ahead");
    log(Logs.Format.JSON).warn(CLOCK, "n3", 812, 1);
    assertThat(written()).containsPattern("\"event\" ?: ?\"P2002\"");
  }

  @Test
  void otherMessagesHaveNoId() {
    log(Logs.Format.TEXT).info("stopping");
    assertThat(written()).endsWith(" node - stopping\n");
  }

  @Test
  void aQuotedTextNeitherSteersTheTerminalNorForgesALine() {
    log(Logs.Format.TEXT).warn("refused {}", "a\033[31m\nb", new IllegalStateException("c\033"));
    assertThat(written())
        .contains("refused a\\x1b[31m\\x0ab\n", "IllegalStateException: c\\x1b\n\tat ")
        .doesNotContain("\033");
    log(Logs.Format.JSON).warn("refused {}", "a\u009b\nb");
    assertThat(written()).contains("a\\u009b\\nb").endsWith("}\n").hasLineCount(1);
  }

  @Test
  void anEventThatRepeatsIsLeftOut() {
    Logger log = log(Logs.Format.TEXT);
    for (int i = 0; i < 100; i++) {
      log.warn(CLOCK, "n3", 812, i);
    }
    assertThat(written().lines().count()).isBetween(10L, 20L); // A minute may end in between.
  }

  private String written() {
    String text = out.toString(StandardCharsets.UTF_8);
    out.reset();
    return text;
  }

  private Logger log(Logs.Format format) {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    EventIds appender = new EventIds();
    appender.setContext(context);
    appender.setEncoder(Logging.encoder(new Logs(format, "info"), context));
    appender.start();
    appender.setOutputStream(out);
    Logger log = context.getLogger("test.node");
    log.detachAndStopAllAppenders();
    log.setAdditive(false);
    log.setLevel(Level.INFO);
    log.addAppender(appender);
    return log;
  }
}
