package dev.palisade.guards.boot;

import dev.palisade.client.GetResult;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.ReadOptions;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/**
 * Up while the store answers linearizable reads: it then has a leader and a majority. Do not let an
 * orchestrator restart the application for it; a restart does not help the store.
 */
final class PalisadeHealthIndicator extends AbstractHealthIndicator {
  /** The check reads this key if the store does not know the client. The key need not exist. */
  private static final String KEY = "palisade/health";

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final PalisadeClient client;

  PalisadeHealthIndicator(PalisadeClient client) {
    super("the store does not answer");
    this.client = client;
  }

  @Override
  protected void doHealthCheck(Health.Builder builder) throws Exception {
    String principal = principal();
    if (!principal.isEmpty()) {
      builder.up().withDetail("principal", principal);
      leadersRevision().ifPresent(revision -> builder.withDetail("revision", revision));
      return;
    }
    // Either roles are not enforced, or the store denies this client everything.
    GetResult answer = client.get(KEY, ReadOptions.linearizable().withTimeout(TIMEOUT));
    builder.up().withDetail("revision", answer.revision());
  }

  /**
   * Every principal may see the status of a node; a denied read would add a record to the audit log
   * at each check. Empty if the leader was lost a moment ago.
   */
  private OptionalLong leadersRevision() throws ExecutionException, InterruptedException {
    CompletableFuture<OptionalLong> revision = new CompletableFuture<>();
    for (String endpoint : client.circuits().keySet()) {
      var unused =
          client
              .nodes()
              .statusAsync(endpoint)
              .thenAccept(
                  status -> {
                    if (status.leads()) {
                      revision.complete(OptionalLong.of(status.revision()));
                    }
                  });
    }
    return revision
        .completeOnTimeout(OptionalLong.empty(), TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .get();
  }

  /** A linearizable read that needs no right. It takes no timeout, so another thread waits. */
  private String principal() throws Exception {
    FutureTask<String> question = new FutureTask<>(() -> client.roles().whoAmI().name());
    Thread thread = new Thread(question, "palisade-health");
    thread.setDaemon(true);
    thread.start();
    try {
      return question.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    } catch (TimeoutException e) {
      throw new TimeoutException("no leader answered within " + TIMEOUT.toSeconds() + " s");
    } finally {
      question.cancel(true);
    }
  }
}
