package dev.palisade.kv.server.observe;

import static dev.palisade.raft.jobs.Job.OnFailure.REPORT;

import dev.palisade.internal.tls.Tls;
import dev.palisade.kv.admin.HealthCheck;
import dev.palisade.kv.server.config.NodeTls;
import dev.palisade.kv.server.port.EdgeTimer;
import dev.palisade.raft.jobs.Job;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node from being ready while it cannot serve with its certificate, and warns if only some
 * callers would refuse it, or if a client's would pass as a peer's. One caller at a time.
 */
public final class CertificateWatch {
  public static final Job JOB =
      Job.periodic("certificate-check", 1_000, REPORT).on(EdgeTimer.THREAD);

  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");

  private final NodeTls tls;
  private final BooleanSupplier hasPeers;
  private final Consumer<HealthCheck> checked;
  private @Nullable HealthCheck logged;
  private Optional<String> sharedAuthority = Optional.empty();

  public CertificateWatch(NodeTls tls, BooleanSupplier hasPeers, Consumer<HealthCheck> checked) {
    this.tls = tls;
    this.hasPeers = hasPeers;
    this.checked = checked;
  }

  public void look() {
    warnOfClientsAsPeers();
    Instant now = Instant.now();
    Optional<String> blocking = first(each -> each.blockingProblem(now, hasPeers.getAsBoolean()));
    Optional<String> problem = blocking.or(() -> first(each -> each.problem(now)));
    HealthCheck check =
        new HealthCheck(
            "certificate",
            blocking.isEmpty(),
            problem.orElseGet(() -> "is valid until " + tls.expiresAt().orElseThrow()));
    checked.accept(check);
    if (check.equals(logged)) {
      return;
    }
    logged = check;
    if (blocking.isPresent()) {
      LOG.warn("not ready, because others refuse this node's certificate: {}", blocking.get());
    } else if (problem.isPresent()) {
      LOG.warn("some callers would refuse this node's certificate: {}", problem.get());
    }
  }

  private void warnOfClientsAsPeers() {
    Optional<String> shared =
        tls.peers() instanceof Tls peers && tls.clients() instanceof Tls clients
            ? peers.authoritySharedWith(clients)
            : Optional.empty();
    if (shared.isPresent() && !shared.equals(sharedAuthority)) {
      LOG.warn("a client could pass as a peer, because the ports of both trust {}", shared.get());
    }
    sharedAuthority = shared;
  }

  private Optional<String> first(Function<Tls, Optional<String>> problem) {
    return Optional.ofNullable(tls.clients())
        .flatMap(problem)
        .or(
            () ->
                Optional.ofNullable(tls.peers())
                    .flatMap(problem)
                    .map(text -> "for peers, " + text));
  }
}
