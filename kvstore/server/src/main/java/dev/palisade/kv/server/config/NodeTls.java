package dev.palisade.kv.server.config;

import dev.palisade.internal.tls.CertificateName;
import dev.palisade.internal.tls.NodeIdentity;
import dev.palisade.internal.tls.Tls;
import dev.palisade.internal.tls.TlsFiles;
import dev.palisade.internal.tls.TlsRules;
import dev.palisade.internal.tls.issue.CertificateAuthority;
import dev.palisade.raft.MemberProfile;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificates of a node. A side without TLS is null; sides with the same files share one.
 *
 * @param dialling for https peers, while no port for peers has TLS
 */
public record NodeTls(@Nullable Tls clients, @Nullable Tls peers, @Nullable Tls dialling) {
  private static final Logger LOG = LoggerFactory.getLogger("palisade.node");

  /** Longer than a process runs: each start makes a new one. */
  private static final Duration SELF_SIGNED_LIFE = Duration.ofDays(3_650);

  /** Reads the files that the settings name. */
  public static NodeTls open(ServerConfig config) throws IOException {
    SecurityConfig security = config.security();
    Tls clients = forClients(config);
    return new NodeTls(
        clients,
        security.peerTls().equals(security.clientTls())
            ? clients
            : side(security.peerTls(), config),
        forDialling(security));
  }

  /** Only those for clients. */
  public static @Nullable Tls forClients(ServerConfig config) throws IOException {
    return side(config.security().clientTls(), config);
  }

  /** Only those for peers. */
  public static @Nullable Tls forPeers(ServerConfig config) throws IOException {
    return side(config.security().peerTls(), config);
  }

  /** Only those for peers, for a node that has no ids yet. */
  public static @Nullable Tls forBootstrap(SecurityConfig security) throws IOException {
    return security.hasPeerTls()
        ? read(security.peerTls(), security.rules(), null)
        : forDialling(security);
  }

  /** A node without an https peer serves without these files. */
  private static @Nullable Tls forDialling(SecurityConfig security) {
    try {
      return read(security.diallingTls(), security.rules(), null);
    } catch (IOException e) {
      LOG.warn("this node cannot dial peers with TLS: {}", e.getMessage());
      return null;
    }
  }

  /** Each once. */
  public List<Tls> all() {
    return Stream.of(clients, peers, dialling).filter(Objects::nonNull).distinct().toList();
  }

  /** The last moment at which all are valid; empty without TLS. */
  public Optional<Instant> expiresAt() {
    return all().stream().map(Tls::expiresAt).min(Comparator.naturalOrder());
  }

  private static @Nullable Tls side(Optional<TlsFiles> files, ServerConfig config)
      throws IOException {
    SecurityConfig security = config.security();
    NodeIdentity node =
        new NodeIdentity(
            CertificateName.ofNode(config.clusterId(), config.self().value()),
            files.equals(security.clientTls()) ? config.own().clients().getHostString() : null,
            files.equals(security.peerTls()) ? config.own().peers().getHostString() : null,
            config.own().address().profile() instanceof MemberProfile profile
                ? profile.name()
                : null);
    return read(files, security.rules(), node);
  }

  private static @Nullable Tls read(
      Optional<TlsFiles> files, TlsRules rules, @Nullable NodeIdentity node) throws IOException {
    if (files.isEmpty()) {
      return null;
    }
    if (!files.get().equals(TlsFiles.NONE)) {
      return Tls.open(files.get(), rules, node);
    }
    try {
      CertificateAuthority.Issued own =
          CertificateAuthority.selfSigned(
              CertificateAuthority.Validity.from(Instant.now(), SELF_SIGNED_LIFE));
      return Tls.selfSigned(own.certificate(), own.key(), rules);
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot make a self-signed certificate: " + e.getMessage(), e);
    }
  }
}
