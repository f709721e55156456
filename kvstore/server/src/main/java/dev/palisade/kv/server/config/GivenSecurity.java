package dev.palisade.kv.server.config;

import dev.palisade.internal.tls.Protocols;
import dev.palisade.internal.tls.TlsFiles;
import dev.palisade.internal.tls.TlsRules;
import dev.palisade.internal.tls.TlsRules.Allowed;
import dev.palisade.internal.tls.TlsRules.PeerIdentity;
import dev.palisade.kv.server.config.SecurityConfig.Clients;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the settings of TLS. It refuses a restriction that would have no effect. */
record GivenSecurity(GivenSettings settings) {
  /** The settings with the files for clients, or for peers. */
  private record Side(
      ConfigKey certificate,
      ConfigKey key,
      ConfigKey authorities,
      ConfigKey revoked,
      ConfigKey diallingCertificate,
      ConfigKey diallingKey,
      ConfigKey selfSigned) {
    List<ConfigKey> files() {
      return List.of(certificate, key, authorities, revoked, diallingCertificate, diallingKey);
    }
  }

  private static final Side CLIENTS =
      new Side(
          ConfigKey.CERT_FILE,
          ConfigKey.KEY_FILE,
          ConfigKey.TRUSTED_CA_FILE,
          ConfigKey.CLIENT_CRL_FILE,
          ConfigKey.CLIENT_CERT_FILE,
          ConfigKey.CLIENT_KEY_FILE,
          ConfigKey.AUTO_TLS);
  private static final Side PEERS =
      new Side(
          ConfigKey.PEER_CERT_FILE,
          ConfigKey.PEER_KEY_FILE,
          ConfigKey.PEER_TRUSTED_CA_FILE,
          ConfigKey.PEER_CRL_FILE,
          ConfigKey.PEER_CLIENT_CERT_FILE,
          ConfigKey.PEER_CLIENT_KEY_FILE,
          ConfigKey.PEER_AUTO_TLS);

  /**
   * Go's other suites. Lists for etcd often have some, so they are left out rather than refused.
   */
  private static final Pattern WEAK_SUITE =
      Pattern.compile(
          "TLS_(RSA|ECDHE_RSA|ECDHE_ECDSA)_WITH_(RC4_128|3DES_EDE_CBC|AES_(128|256)_CBC)_SHA(256)?"
              + "|TLS_RSA_WITH_AES_(128_GCM_SHA256|256_GCM_SHA384)");

  /** The suites of a list that no node uses. */
  static List<String> weakSuites(String list) {
    return split(list).stream().filter(WEAK_SUITE.asMatchPredicate()).toList();
  }

  SecurityConfig config(ServerConfig.Audit audit) {
    Optional<TlsFiles> forClients = files(CLIENTS);
    Optional<TlsFiles> forPeers = files(PEERS);
    Clients clients = clients();
    PeerIdentity peers = settings.constant(ConfigKey.PEER_IDENTITY, PeerIdentity.class);
    if (clients == Clients.CERTIFICATE && lacksAuthorities(forClients)) {
      throw settings.wrong(
          ConfigKey.REQUIRE_CLIENT_CERTIFICATE, "needs cert-file and trusted-ca-file");
    }
    if (peers != PeerIdentity.NONE && lacksAuthorities(forPeers)) {
      throw settings.wrong(
          ConfigKey.PEER_IDENTITY, "needs peer-cert-file and peer-trusted-ca-file");
    }
    boolean checksClients = forClients.isPresent() && clients == Clients.CERTIFICATE;
    boolean checksPeers = forPeers.isPresent() && peers != PeerIdentity.NONE;
    TlsRules rules =
        new TlsRules(
            protocols(),
            peers,
            new Allowed(
                allowed(ConfigKey.PEER_CERT_ALLOWED_CN, checksPeers),
                allowed(ConfigKey.PEER_CERT_ALLOWED_HOSTNAME, checksPeers)),
            new Allowed(List.of(), allowed(ConfigKey.CLIENT_CERT_ALLOWED_HOSTNAME, checksClients)),
            settings.isTrue(ConfigKey.ETCD_CERTIFICATES));
    PeerListeners listeners = PeerListeners.read(settings, forPeers.isPresent());
    return new SecurityConfig(
        forClients,
        forPeers.filter(_ -> !listeners.areAllPlain()),
        forPeers.filter(_ -> listeners.areAllPlain()),
        listeners,
        rules,
        settings.isTrue(ConfigKey.INSECURE),
        clients,
        settings.isTrue(ConfigKey.COMMON_NAME_IS_USER),
        audit);
  }

  private static boolean lacksAuthorities(Optional<TlsFiles> files) {
    return files.isPresent() && files.get().authorities() == null;
  }

  private Optional<TlsFiles> files(Side side) {
    boolean isSelfSigned = settings.isTrue(side.selfSigned());
    side.files().forEach(each -> requireWith(each, side.certificate()));
    requireWith(side.revoked(), side.authorities());
    TlsFiles.Pair own = pair(side.certificate(), side.key());
    if (own != null) {
      return Optional.of(
          new TlsFiles(
              path(side.authorities()),
              own,
              pair(side.diallingCertificate(), side.diallingKey()),
              path(side.revoked()),
              null));
    }
    return Optional.ofNullable(path(ConfigKey.TLS))
        .map(TlsFiles::ofFolder)
        .or(() -> isSelfSigned ? Optional.of(TlsFiles.NONE) : Optional.empty());
  }

  private TlsFiles.@Nullable Pair pair(ConfigKey certificate, ConfigKey key) {
    requireWith(certificate, key);
    requireWith(key, certificate);
    return settings.text(key).isEmpty()
        ? null
        : new TlsFiles.Pair(settings.path(certificate), settings.path(key));
  }

  private void requireWith(ConfigKey key, ConfigKey needed) {
    if (!settings.text(key).isEmpty() && settings.text(needed).isEmpty()) {
      throw settings.wrong(key, "needs " + needed.key());
    }
  }

  private Clients clients() {
    boolean allowsAnonymous = settings.isTrue(ConfigKey.ALLOW_ANONYMOUS_CLIENTS);
    if (!settings.isTrue(ConfigKey.REQUIRE_CLIENT_CERTIFICATE)) {
      return allowsAnonymous ? Clients.NOTHING : Clients.CERTIFICATE_OR_LOGIN;
    }
    return Clients.CERTIFICATE;
  }

  private List<String> allowed(ConfigKey key, boolean isCertificateRequired) {
    List<String> names = split(settings.text(key));
    if (!names.isEmpty() && !isCertificateRequired) {
      throw settings.wrong(key, "keeps nobody out, because no certificate is required");
    }
    return names;
  }

  private Protocols protocols() {
    boolean has13 = is13(ConfigKey.TLS_MAX_VERSION);
    if (!is13(ConfigKey.TLS_MIN_VERSION)) {
      return new Protocols(has13, suitesOf12(has13));
    }
    if (!has13 || !settings.text(ConfigKey.CIPHER_SUITES).isEmpty()) {
      throw settings.wrong(
          has13 ? ConfigKey.CIPHER_SUITES : ConfigKey.TLS_MAX_VERSION,
          "needs tls-min-version=TLS1.2");
    }
    return Protocols.NEWEST;
  }

  private boolean is13(ConfigKey key) {
    return settings.text(key).isEmpty() || settings.word(key).equals("TLS1.3");
  }

  /** As in Go, the list does not restrict TLS 1.3. */
  private List<String> suitesOf12(boolean has13) {
    List<String> named =
        split(settings.text(ConfigKey.CIPHER_SUITES)).stream()
            .map(name -> name.endsWith("_POLY1305") ? name + "_SHA256" : name)
            .toList();
    for (String name : named) {
      if (!Protocols.SUITES_OF_12.contains(name)
          && !Protocols.SUITES_OF_13.contains(name)
          && !WEAK_SUITE.matcher(name).matches()) {
        throw settings.wrong(ConfigKey.CIPHER_SUITES, "has the unknown suite " + name);
      }
    }
    List<String> sound =
        Protocols.SUITES_OF_12.stream()
            .filter(name -> named.isEmpty() || named.contains(name))
            .toList();
    if (sound.isEmpty() && !(has13 && Protocols.SUITES_OF_13.containsAll(named))) {
      throw settings.wrong(ConfigKey.CIPHER_SUITES, "has none of " + Protocols.SUITES_OF_12);
    }
    return sound;
  }

  private static List<String> split(String list) {
    return Arrays.stream(list.split(","))
        .map(String::strip)
        .filter(each -> !each.isEmpty())
        .toList();
  }

  private @Nullable Path path(ConfigKey key) {
    return settings.text(key).isEmpty() ? null : settings.path(key);
  }
}
