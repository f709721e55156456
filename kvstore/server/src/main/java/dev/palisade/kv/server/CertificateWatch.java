package dev.palisade.kv.server;

import dev.palisade.kv.admin.HealthCheck;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.tls.CertificateName;
import dev.palisade.tls.Tls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node from being ready while it cannot serve with its certificate, and warns if only some
 * callers would refuse it. One caller at a time.
 */
final class CertificateWatch {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");

  private final Tls tls;
  private final BooleanSupplier hasPeers;
  private final Consumer<HealthCheck> checked;
  private @Nullable HealthCheck logged;

  CertificateWatch(Tls tls, BooleanSupplier hasPeers, Consumer<HealthCheck> checked) {
    this.tls = tls;
    this.hasPeers = hasPeers;
    this.checked = checked;
  }

  /** The certificates of this node; null if it works without TLS. */
  static @Nullable Tls open(ServerConfig config) throws IOException {
    Optional<Path> folder = config.security().tls();
    return folder.isEmpty()
        ? null
        : Tls.openForNode(
            folder.get(),
            CertificateName.ofNode(config.clusterId(), config.self().value()),
            config.own().clients().getHostString());
  }

  void look() {
    Instant now = Instant.now();
    Optional<String> blocking = tls.blockingProblem(now, hasPeers.getAsBoolean());
    Optional<String> problem = blocking.or(() -> tls.problem(now));
    HealthCheck check =
        new HealthCheck(
            "certificate",
            blocking.isEmpty(),
            problem.orElseGet(() -> "is valid until " + tls.expiresAt()));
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
}
