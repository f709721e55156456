package dev.palisade.kv.server.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Who may connect to a node.
 *
 * @param tls the folder with this node's certificate; empty for no TLS
 * @param isOpen whether other machines may connect if there is no TLS
 */
public record SecurityConfig(
    Optional<Path> tls, boolean isOpen, Clients clients, ServerConfig.Audit audit) {
  /** What a client must show if there is TLS. */
  public enum Clients {
    CERTIFICATE,
    /** A token or a password is enough, while roles are enforced. */
    CERTIFICATE_OR_LOGIN;

    static Clients of(boolean isCertificateRequired) {
      return isCertificateRequired ? CERTIFICATE : CERTIFICATE_OR_LOGIN;
    }
  }
}
