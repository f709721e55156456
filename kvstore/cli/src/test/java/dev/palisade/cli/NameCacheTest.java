package dev.palisade.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The JVM reads its times for names once, so each case has a JVM of its own. */
class NameCacheTest {
  /** Prints the seconds for which this JVM keeps an address, and the lack of one. */
  static final class Probe {
    private Probe() {}

    public static void main(String[] arguments) throws ReflectiveOperationException {
      NameCache.keepBriefly();
      Class<?> policy = Class.forName("sun.net.InetAddressCachePolicy");
      System.out.print(
          policy.getMethod("get").invoke(null)
              + " "
              + policy.getMethod("getNegative").invoke(null));
    }
  }

  @ParameterizedTest
  @CsvSource({"-Dunrelated=0, 1 1", "-Dsun.net.inetaddr.ttl=7, 7 1"})
  void namesAreKeptForOneSecondUnlessAFlagSaysOtherwise(String flag, String seconds)
      throws IOException {
    Process jvm =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--add-exports=java.base/sun.net=ALL-UNNAMED",
                flag,
                "-cp",
                System.getProperty("java.class.path"),
                Probe.class.getName())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();

    assertThat(new String(jvm.getInputStream().readAllBytes(), UTF_8)).isEqualTo(seconds);
  }
}
