package dev.palisade.cli.etcd;

import dev.palisade.kv.server.config.ConfigKey;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Translates the flags that say who is let in. As in etcd, the scheme of a URL turns TLS on. */
record SecurityFlags(GivenFlags given, TranslatedSettings settings) {
  static final List<String> OF_CLIENTS =
      List.of(
          "cert-file",
          "key-file",
          "trusted-ca-file",
          "client-cert-file",
          "client-key-file",
          "client-crl-file",
          "client-cert-allowed-hostname",
          "client-cert-auth",
          "auto-tls");
  static final List<String> OF_PEERS =
      List.of(
          "peer-cert-file",
          "peer-key-file",
          "peer-trusted-ca-file",
          "peer-client-cert-file",
          "peer-client-key-file",
          "peer-crl-file",
          "peer-cert-allowed-cn",
          "peer-cert-allowed-hostname",
          "peer-client-cert-auth",
          "peer-auto-tls");

  private static final int USUAL_BCRYPT_COST = 10;

  void translate(boolean hasClientTls, boolean hasPeerTls) {
    settings.setDefault(ConfigKey.INSECURE, true);
    if (hasClientTls) {
      given.findings().check(this::clients);
    } else {
      skip(OF_CLIENTS, "no client URL is https");
    }
    boolean onlyDials = !hasPeerTls && canDialPeers();
    if (hasPeerTls || onlyDials) {
      given.findings().check(this::peers);
    } else {
      skip(OF_PEERS, "no URL in listen-peer-urls is https, and they are not enough to dial one");
    }
    if (onlyDials) {
      settings.warn(
          "the port for peers takes plain text from anybody, because no URL in listen-peer-urls is https; the peer certificate is only for dialling https peers");
    }
    if (hasClientTls || hasPeerTls) {
      copy(List.of("cipher-suites", "tls-min-version", "tls-max-version"));
    }
    if (hasClientTls || hasPeerTls || onlyDials) {
      settings.setDefault(ConfigKey.TLS_MIN_VERSION, "TLS1.2");
      settings.setDefault(ConfigKey.ETCD_CERTIFICATES, true);
    }
    given.findings().check(this::logins);
  }

  private void clients() {
    Optional<FlagValue> ca = certificates("", OF_CLIENTS, ConfigKey.AUTO_TLS);
    if (ca.isEmpty()) {
      settings.setDefault(ConfigKey.REQUIRE_CLIENT_CERTIFICATE, false);
      settings.setDefault(ConfigKey.ALLOW_ANONYMOUS_CLIENTS, true);
      return;
    }
    settings.set(ConfigKey.REQUIRE_CLIENT_CERTIFICATE, true, ca.get());
    settings.setDefault(ConfigKey.COMMON_NAME_IS_USER, given.isOn("client-cert-auth"));
  }

  /** Flags that do not fit together must not stop a node that listens without TLS. */
  private boolean canDialPeers() {
    if (settings.hasPeerCertificateByVariable()) {
      return false;
    }
    List<String> used = used(OF_PEERS);
    List<String> needingCa =
        List.of(
            "peer-crl-file",
            "peer-cert-allowed-cn",
            "peer-cert-allowed-hostname",
            "peer-client-cert-auth");
    return used.equals(List.of("peer-auto-tls"))
        || (used.containsAll(List.of("peer-cert-file", "peer-key-file"))
            && used.contains("peer-client-cert-file") == used.contains("peer-client-key-file")
            && (used.contains("peer-trusted-ca-file") || Collections.disjoint(used, needingCa)));
  }

  private void peers() {
    String identity = given.isOn("peer-skip-client-san-verification") ? "ca" : "host";
    certificates("peer-", OF_PEERS, ConfigKey.PEER_AUTO_TLS)
        .ifPresentOrElse(
            ca -> settings.set(ConfigKey.PEER_IDENTITY, identity, ca),
            () -> settings.setDefault(ConfigKey.PEER_IDENTITY, "none"));
  }

  /**
   * Passes on the files of one side; returns its CA, with which every caller needs a certificate.
   */
  private Optional<FlagValue> certificates(String side, List<String> flags, ConfigKey autoTls) {
    copy(flags.stream().filter(name -> !isSwitch(name)).toList());
    if (!given.has(side + "cert-file")) {
      if (!given.isOn(autoTls.key())) {
        throw new IllegalArgumentException(
            "an https URL needs a certificate; give --%1$scert-file and --%1$skey-file, or --%1$sauto-tls"
                .formatted(side));
      }
      settings.set(autoTls, true, given.get(autoTls.key()).orElseThrow());
    }
    Optional<FlagValue> ca = given.get(side + "trusted-ca-file");
    FlagValue demand = given.get(side + "client-cert-auth", "false");
    if (demand.isTrue() && ca.isEmpty()) {
      given
          .findings()
          .add(demand.refused("no CA is named; give --%strusted-ca-file".formatted(side)));
    }
    return ca;
  }

  private void logins() {
    given
        .get("bcrypt-cost")
        .filter(cost -> cost.number() != 0)
        .ifPresent(cost -> settings.set(ConfigKey.BCRYPT_COST, cost.number(), cost));
    settings.setDefault(ConfigKey.BCRYPT_COST, USUAL_BCRYPT_COST);
    new TokenFlags(given, settings).translate();
  }

  private void copy(List<String> flags) {
    for (String name : flags) {
      ConfigKey same = ConfigKey.valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
      given.get(name).ifPresent(value -> settings.set(same, value));
    }
  }

  private void skip(List<String> flags, String why) {
    String skipped = String.join(", ", used(flags));
    if (!skipped.isEmpty()) {
      settings.warn("ignoring %s, as etcd does: %s".formatted(skipped, why));
    }
  }

  private List<String> used(List<String> flags) {
    return flags.stream()
        .filter(name -> isSwitch(name) ? given.isOn(name) : given.has(name))
        .toList();
  }

  private static boolean isSwitch(String name) {
    return EtcdFlags.spelled(name).orElseThrow().isSwitch();
  }
}
