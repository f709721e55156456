package dev.palisade.cli.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.base.GlobalOptions;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TurnsTest {
  private final PrintStream nowhere =
      new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
  private final Turns<ComparedSystem> turns =
      new Turns<>(
          new GlobalOptions(
              new CommandEnvironment(
                  InputStream.nullInputStream(), nowhere, nowhere, false, Map.of(), Path.of(""))),
          3);

  @Test
  void eachRoundBeginsWithAnotherSystem() throws Exception {
    assertThat(orderIfOneFails("none")).isEqualTo("ab ba ab");
  }

  @Test
  void aSystemThatFailsTwiceIsLeftOutWithItsReason() throws Exception {
    assertThat(orderIfOneFails("b")).isEqualTo("abb a a");
    assertThat(turns.participants().getLast().problem())
        .hasValue("failed twice in round 1 of 3: no leader");
  }

  private String orderIfOneFails(String failing) throws Exception {
    turns.add(new PalisadeContender("a", "unary", false));
    turns.add(new PalisadeContender("b", "unary", false));
    StringBuilder order = new StringBuilder();
    for (int round = 1; round <= 3; round++) {
      turns.round(
          round,
          (system, _, _) -> {
            order.append(system.title());
            if (system.title().equals(failing)) {
              throw new IOException("no leader");
            }
          });
      order.append(' ');
    }
    return order.toString().strip();
  }
}
