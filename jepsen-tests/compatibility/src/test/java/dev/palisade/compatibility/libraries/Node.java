package dev.palisade.compatibility.libraries;

import static org.awaitility.Awaitility.await;

import dev.palisade.client.PalisadeClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.core.ConditionFactory;

/**
 * The running node that all programs share. Its fence command succeeds.
 *
 * @param folder for the files of this case
 */
public record Node(String endpoint, Path folder) {
  /** How long anything may take on a busy machine. */
  public static final Duration PATIENCE = Duration.ofMinutes(2);

  /** A new client; the caller closes it. */
  public PalisadeClient client() {
    return PalisadeClient.builder().endpoints(endpoint).timeout(PATIENCE).build();
  }

  /** Waits for a condition on the caller's thread. */
  public static ConditionFactory eventually() {
    return await()
        .dontCatchUncaughtExceptions()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(20))
        .atMost(PATIENCE);
  }

  /** A port on the loopback interface at which nothing answers. */
  public static ServerSocket silentPort() throws IOException {
    return new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  }
}
