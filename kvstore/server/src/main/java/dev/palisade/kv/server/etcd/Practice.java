package dev.palisade.kv.server.etcd;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import dev.palisade.raft.jobs.Job;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Uses the quiet moments after a start to run the code that clients will need. The JVM interprets a
 * method for its first 128 calls, so a crowd that met a new node would wait for seconds.
 *
 * <p>It calls a {@link PracticePort}, and the canary, which takes no revision and which no client
 * sees.
 */
public final class Practice implements Runnable {
  public static final Job JOB = Job.queue("practice", 1, REPORT);

  static final int CONNECTIONS = 40;
  static final int CALLS_OF_CONNECTION = 4;
  private static final long QUIET_MILLIS = 250;

  /** Then clients have done the same, or the cluster has other worries. */
  private static final long MOST_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final @Nullable SslContext tls;
  private final BooleanSupplier serves;
  private final LongSupplier bytesOfClients;
  private final BooleanSupplier canary;
  private long seenBytes = -1;
  private final long beganNanos = System.nanoTime();

  /**
   * @param tls accepts clients without a certificate; null if the node has no TLS
   * @param canary makes one check, and says whether to go on
   */
  public Practice(
      @Nullable SslContext tls,
      BooleanSupplier serves,
      LongSupplier bytesOfClients,
      BooleanSupplier canary) {
    this.tls = tls;
    this.serves = serves;
    this.bytesOfClients = bytesOfClients;
    this.canary = canary;
  }

  @Override
  public void run() {
    try {
      if (awaitQuiet()) {
        practise();
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      LoggerFactory.getLogger("palisade.node").debug("the practice has ended early", e);
    }
  }

  private void practise() throws IOException, InterruptedException {
    try (PracticePort port = new PracticePort(tls)) {
      for (int i = 0; i < CONNECTIONS && awaitQuiet(); i++) {
        port.connectAndCall(CALLS_OF_CONNECTION);
        for (int call = 0; call < CALLS_OF_CONNECTION; call++) {
          if (!canary.getAsBoolean()) {
            return;
          }
        }
      }
    }
  }

  private boolean awaitQuiet() throws InterruptedException {
    while (System.nanoTime() - beganNanos < MOST_NANOS) {
      long bytes = serves.getAsBoolean() ? bytesOfClients.getAsLong() : -1;
      if (bytes >= 0 && bytes == seenBytes) {
        return true;
      }
      seenBytes = bytes;
      Thread.sleep(QUIET_MILLIS);
    }
    return false;
  }
}
