package dev.palisade.cli.hold;

import dev.palisade.cli.base.Connection;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.Failures;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.client.NodeFailedException;
import dev.palisade.client.OverloadedException;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** How a command that waits for a lock or an election starts while the cluster is away. */
final class Standby {
  private static final Duration PAUSE = Duration.ofMillis(500);

  private Standby() {}

  /**
   * Opens a client. For some login files that needs an answer of the cluster; see {@link
   * Connection#login}.
   *
   * @param waitsOn whether to ask again after an attempt without an answer
   */
  static PalisadeClient connect(GlobalOptions options, BooleanSupplier waitsOn)
      throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        return Connection.open(options);
      } catch (PalisadeException failure) {
        if (!isOutage(failure) || !waitsOn.getAsBoolean()) {
          throw failure;
        }
        if (attempt == 1) {
          note(options, failure, "");
        }
        Thread.sleep(PAUSE);
      }
    }
  }

  /**
   * Says so if the cluster does not answer: a wrong address would look like a long queue.
   *
   * @param advice follows the reason
   */
  static void noteOutage(GlobalOptions options, PalisadeClient client, String name, String advice) {
    var unused =
        client
            .elections()
            .leaderAsync(name)
            .whenComplete(
                (_, failure) -> {
                  if (failure != null && isOutage(failure)) {
                    note(options, failure, advice);
                  }
                });
  }

  private static boolean isOutage(Throwable failure) {
    return failure instanceof OverloadedException
        || failure instanceof NodeFailedException
        || Failures.of(failure).exitCode() == ExitCode.NO_QUORUM;
  }

  private static void note(GlobalOptions options, Throwable failure, String advice) {
    options.warn("waiting for the cluster: " + Failures.of(failure).getMessage() + advice);
  }
}
