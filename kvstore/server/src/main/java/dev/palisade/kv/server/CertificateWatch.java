package dev.palisade.kv.server;

import dev.palisade.kv.admin.HealthCheck;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.observe.ServerFigures;
import dev.palisade.tls.CertificateName;
import dev.palisade.tls.Tls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a node from being ready while others refuse its certificate. One caller at a time. */
final class CertificateWatch {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");

  private final Tls tls;
  private final ServerFigures figures;
  private Optional<String> logged = Optional.empty();

  CertificateWatch(Tls tls, ServerFigures figures) {
    this.tls = tls;
    this.figures = figures;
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
    Optional<String> problem = tls.problem(Instant.now());
    figures.certificateChecked(
        new HealthCheck(
            "certificate",
            problem.isEmpty(),
            problem.orElseGet(() -> "is valid until " + tls.expiresAt())));
    if (problem.isPresent() && !problem.equals(logged)) {
      LOG.warn("not ready, because others refuse this node's certificate: {}", problem.get());
    }
    logged = problem;
  }
}
