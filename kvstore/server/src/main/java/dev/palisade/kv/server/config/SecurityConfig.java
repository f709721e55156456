package dev.palisade.kv.server.config;

import dev.palisade.internal.tls.TlsFiles;
import dev.palisade.internal.tls.TlsRules;
import java.util.Optional;

/**
 * Who may connect to a node.
 *
 * @param clientTls the files for clients and operators; {@link TlsFiles#NONE} for a self-signed
 *     certificate; empty for no TLS
 * @param peerTls the same for peers
 * @param diallingTls in its place if no port for peers has TLS; for dialling peers that have
 * @param isOpen whether other machines may connect if there is no TLS
 */
public record SecurityConfig(
    Optional<TlsFiles> clientTls,
    Optional<TlsFiles> peerTls,
    Optional<TlsFiles> diallingTls,
    PeerListeners peerListeners,
    TlsRules rules,
    boolean isOpen,
    Clients clients,
    boolean isCommonNameUser,
    ServerConfig.Audit audit) {
  /** What a client must show if there is TLS. */
  public enum Clients {
    CERTIFICATE,
    /** A token or a password is enough, while roles are enforced. */
    CERTIFICATE_OR_LOGIN,
    /** No more than without TLS. */
    NOTHING
  }

  public boolean hasClientTls() {
    return clientTls.isPresent();
  }

  public boolean hasPeerTls() {
    return peerTls.isPresent();
  }
}
