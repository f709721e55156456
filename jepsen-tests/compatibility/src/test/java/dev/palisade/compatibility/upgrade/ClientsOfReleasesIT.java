package dev.palisade.compatibility.upgrade;

import static dev.palisade.compatibility.upgrade.MixedCluster.TODAY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.harness.net.ReplyLosingRelay;
import dev.palisade.processes.JavaProgram;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The client of one version works with the server of another. It runs in its own process with only
 * the jars of its version, and loses replies, so that it must send mutations again.
 */
@Tag("slow")
@Timeout(3_600) // The first run builds the releases.
class ClientsOfReleasesIT {
  private static final String RELEASES = "dev.palisade.compatibility.upgrade.Release#numbered";
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final int ONE_LOST_IN = 12;

  @ParameterizedTest(name = "{0}")
  @MethodSource(RELEASES)
  void theClientOfAReleaseWorksWithTodaysServer(Release release) throws Exception {
    run(ClientProgram.class, release.home(), TODAY);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource(RELEASES)
  void todaysClientWorksWithTheServerOfARelease(Release release) throws Exception {
    run(ClientProgram.class, TODAY, release.home());
  }

  @Test
  void theClientFromBeforeTheFirstVersionWorksWithTodaysServer() throws Exception {
    run(EarlyClientProgram.class, new Release("8373886").home(), TODAY);
  }

  /** The launcher compiles the source of the program against the jars of the client. */
  private static void run(Class<?> program, Path client, Path server) throws Exception {
    try (MixedCluster cluster = new MixedCluster(1);
        ReplyLosingRelay relay = ReplyLosingRelay.open(ONE_LOST_IN, new SplittableRandom(1))) {
      cluster.startAll(server);
      Subprocess.succeed(
          new ProcessBuilder(
              JavaProgram.java(),
              "-Xmx256m",
              "-XX:TieredStopAtLevel=1",
              "-cp",
              client.resolve("lib") + "/*",
              "src/test/java/" + program.getName().replace('.', '/') + ".java",
              cluster.endpoint(1),
              relay.address().toString()),
          PATIENCE);
      assertThat(relay.lost()).as("lost replies").isPositive();
    }
  }
}
