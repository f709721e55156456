package dev.palisade.kv.server.bootstrap;

import dev.palisade.kv.admin.HealthCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that a member has founded an empty cluster after it lost its disk: its former peers still
 * call it. Any thread reports calls, and one thread checks.
 */
final class FormerCluster {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");

  /** Keeps the alarm across restarts. */
  private final Path called;

  /** The operator creates it. */
  private final Path dismissed;

  private volatile @Nullable String caller;
  private volatile boolean isCertified;
  private boolean isRecorded;
  private boolean isDismissed;
  private boolean hasWarned;

  FormerCluster(Path data) {
    called = data.resolve("bootstrap/former-peer-called");
    dismissed = data.resolve("bootstrap/keep-this-cluster");
    isRecorded = Files.exists(called);
    if (isRecorded) {
      caller = "an earlier start";
    }
  }

  void calledBy(String address, boolean hasCertificate) {
    if (hasCertificate || caller == null) {
      caller = address;
    }
    if (hasCertificate) {
      isCertified = true;
    }
  }

  /** A cluster with more members, or a caller without a certificate, gets only a warning. */
  Optional<HealthCheck> check(boolean isSoleMember) {
    String peer = caller;
    if (peer == null || isDismissed) {
      return Optional.empty();
    }
    if (Files.exists(dismissed)) {
      isDismissed = true;
      return Optional.empty();
    }
    String advice =
        "a node of another cluster (at %s) took this one for its peer. If this member has lost its data, stop it, move its folder away, and add it to that cluster again. To keep this cluster, create the file %s"
            .formatted(peer, dismissed);
    if (!hasWarned) {
      hasWarned = true;
      LOG.warn("this cluster began empty, and may hide an earlier one: {}", advice);
    }
    if (isCertified && isSoleMember && !isRecorded) {
      isRecorded = true;
      record();
    }
    isCertified &= isSoleMember;
    return Optional.of(new HealthCheck("former-cluster", !(isRecorded && isSoleMember), advice));
  }

  private void record() {
    try {
      Files.write(called, new byte[0]);
    } catch (IOException e) {
      LOG.info("could not create {}: {}", called, e.getMessage()); // The peer will call again.
    }
  }
}
