package dev.palisade.system.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.condition.OS.LINUX;

import dev.palisade.cli.Palisade;
import dev.palisade.cli.base.CommandEnvironment;
import dev.palisade.cli.base.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@EnabledOnOs(LINUX)
@Tag("long")
class GrowthIT {
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  @TempDir Path folder;

  @Test
  @Tag("slow")
  void eachCurveBecomesATableAndAPicture() {
    int exitCode =
        growth(
            "--of=keys,restart,time --seconds=1 --warm-up=0 --time-seconds=4 --most-keys=40000 --out=curves");

    assertThat(exitCode).as(output::toString).isEqualTo(ExitCode.OK);
    assertThat(folder.resolve("curves/growth.md"))
        .content()
        .contains("## Number of keys", "| MiB of log |", "## Full load on 40,000 keys")
        .containsPattern("\n\\| 10,000 \\| [1-9]")
        .containsPattern("\n\\| [34]\\d \\| [1-9]");
    assertThat(folder.resolve("curves/growth-restart.svg")).content().contains("<polyline");
  }

  @Test
  void nonsenseIsRefusedBeforeAnythingIsStarted() {
    assertThat(growth("--of=weight")).isEqualTo(ExitCode.USAGE);
    assertThat(growth("--of=in-flight --most-keys=5")).isEqualTo(ExitCode.USAGE);
    assertThat(output.toString(StandardCharsets.UTF_8)).contains("--most-keys is 5; expected");
  }

  private int growth(String options) {
    PrintStream out = new PrintStream(output, true, StandardCharsets.UTF_8);
    return Palisade.run(
        new CommandEnvironment(InputStream.nullInputStream(), out, out, false, Map.of(), folder),
        ("bench growth " + options).split(" "));
  }
}
