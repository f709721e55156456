package dev.palisade.cli.hold;

import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.Failures;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.client.NodeFailedException;
import dev.palisade.client.OverloadedException;
import dev.palisade.client.PalisadeClient;

/** Tells why a command that waits for a lock or an election gets no answer. */
final class Standby {

  private Standby() {}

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
