package dev.palisade.internal.tls;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The files of a program's identity, in PEM. Their names are those of a Kubernetes secret of type
 * {@code kubernetes.io/tls}, as cert-manager fills it.
 */
public final class TlsFolder {
  /** The program's certificate, then those between it and the authority, if any. */
  public static final String CERTIFICATE = "tls.crt";

  /** The private key of the certificate, in PKCS #8, PKCS #1 or SEC 1. */
  public static final String KEY = "tls.key";

  /** The authorities to trust; two while one replaces the other. */
  public static final String AUTHORITIES = "ca.crt";

  /** Revoked certificates of these authorities; may be missing. */
  public static final String REVOKED = "ca.crl";

  /** Other authorities, whose certificates open only metrics and health checks; may be missing. */
  public static final String MONITORING_AUTHORITIES = "monitoring-ca.crt";

  private TlsFolder() {}

  /** Whether the folder has neither a certificate nor a key, as for a client with a token. */
  public static boolean isAnonymous(Path folder) {
    return Files.notExists(folder.resolve(CERTIFICATE)) && Files.notExists(folder.resolve(KEY));
  }
}
