package dev.palisade.cli.etcd;

import dev.palisade.kv.server.config.ConfigKey;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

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
    if (hasPeerTls) {
      given.findings().check(this::peers);
    } else {
      skip(OF_PEERS, "the peer URLs are not https");
    }
    if (hasClientTls || hasPeerTls) {
      copy(List.of("cipher-suites", "tls-min-version", "tls-max-version"));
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
    String skipped =
        flags.stream()
            .filter(name -> isSwitch(name) ? given.isOn(name) : given.has(name))
            .collect(Collectors.joining(", "));
    if (!skipped.isEmpty()) {
      settings.warn("ignoring %s, as etcd does: %s".formatted(skipped, why));
    }
  }

  private static boolean isSwitch(String name) {
    return EtcdFlags.spelled(name).orElseThrow().isSwitch();
  }
}
