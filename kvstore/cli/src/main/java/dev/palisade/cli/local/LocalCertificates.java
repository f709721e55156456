package dev.palisade.cli.local;

import dev.palisade.internal.tls.issue.CertificateFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The certificates of a local cluster, in a folder within the cluster's own. A cluster without this
 * folder works without TLS.
 */
public final class LocalCertificates {
  private static final String FOLDER = "certs";

  /** How long certificates are valid unless the user says otherwise. */
  public static final Duration LIFE = Duration.ofDays(365);

  /** The names under which clients reach a node on this machine. */
  private static final List<String> HOSTS = List.of("127.0.0.1", "::1", "localhost");

  private static final String CLIENT = "admin";

  private LocalCertificates() {}

  /** The certificates in a cluster's folder, with this life for new ones. */
  public static CertificateFolder in(Path cluster, Duration life) {
    return new CertificateFolder(folder(cluster), life);
  }

  /** Where the certificates of a cluster's folder are. */
  public static Path folder(Path cluster) {
    return cluster.resolve(FOLDER);
  }

  /** Creates a CA, and a certificate for the commands of this user. */
  static void create(Path cluster, long clusterId) throws IOException {
    CertificateFolder certificates = in(cluster, LIFE);
    certificates.create(clusterId);
    certificates.issueClient(CLIENT);
  }

  /** The identity of the commands; empty if the cluster works without TLS. */
  public static Optional<Path> ofClient(Path cluster) {
    CertificateFolder certificates = in(cluster, LIFE);
    return certificates.has(certificates.clientFolder(CLIENT))
        ? Optional.of(certificates.clientFolder(CLIENT))
        : Optional.empty();
  }

  /** The identity of a node, issued if it has none; empty if the cluster works without TLS. */
  static Optional<Path> ofNode(Path cluster, int node) throws IOException {
    CertificateFolder certificates = in(cluster, LIFE);
    if (!certificates.exists()) {
      return Optional.empty();
    }
    Path identity = certificates.nodeFolder(node);
    return Optional.of(certificates.has(identity) ? identity : certificates.issueNode(node, HOSTS));
  }
}
