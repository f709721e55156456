package dev.palisade.kv.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.internal.tls.Protocols;
import dev.palisade.internal.tls.TlsRules;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings of TLS. */
class GivenSecurityTest {
  @Test
  void theDefaultsAreTheStrictRules() throws IOException {
    SecurityConfig security = load("tls=/t").security();

    assertThat(security.rules()).isEqualTo(TlsRules.STRICT);
    assertThat(security.clients()).isEqualTo(SecurityConfig.Clients.CERTIFICATE);
    assertThat(security.isCommonNameUser()).isFalse();
    assertThat(security.peerTls()).isEqualTo(security.clientTls()).isPresent();
    assertThat(
            load("tls=/t allow-anonymous-clients=true auto-tls=true peer-auto-tls=true").security())
        .isEqualTo(security);
  }

  @Test
  void eitherSideMayBePlain() throws IOException {
    assertThat(load("cert-file=c key-file=k trusted-ca-file=a").security().hasPeerTls()).isFalse();
    assertThat(load("peer-auto-tls=true peer-identity=none").security().hasClientTls()).isFalse();
  }

  @Test
  void suitesHaveTheirNamesInGoAndWeakOnesAreLeftOut() throws IOException {
    ServerConfig config =
        load(
            "tls-min-version=TLS1.2 cipher-suites=TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305,TLS_RSA_WITH_AES_128_GCM_SHA256,TLS_AES_256_GCM_SHA384");

    assertThat(config.security().rules().protocols())
        .isEqualTo(new Protocols(true, List.of("TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256")));
    assertThat(config.warnings())
        .singleElement()
        .asString()
        .contains("TLS_RSA_WITH_AES_128_GCM_SHA256, which is weak");
  }

  @ParameterizedTest
  @CsvSource({
    "cert-file=c, needs key-file",
    "tls=/t trusted-ca-file=a, needs cert-file",
    "cert-file=c key-file=k, needs cert-file and trusted-ca-file",
    "auto-tls=true, needs cert-file and trusted-ca-file",
    "peer-auto-tls=true peer-identity=ca, needs peer-cert-file and peer-trusted-ca-file",
    "peer-cert-file=c peer-key-file=k peer-crl-file=l, needs peer-trusted-ca-file",
    "tls=/t peer-identity=none peer-cert-allowed-cn=a, keeps nobody out",
    "tls=/t require-client-certificate=false client-cert-allowed-hostname=a, keeps nobody out",
    "peer-identity=name, is not one of uri",
    "tls-min-version=TLS1.1, is neither",
    "tls-max-version=TLS1.2, needs tls-min-version=TLS1.2",
    "tls-min-version=TLS1.2 cipher-suites=AES, unknown suite AES",
    "tls-min-version=TLS1.2 cipher-suites=TLS_RSA_WITH_RC4_128_SHA, has none of"
  })
  void aRuleThatCannotHoldIsRefused(String settings, String why) {
    assertThatThrownBy(() -> load(settings))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(why);
  }

  private static ServerConfig load(String settings) throws IOException {
    Map<String, String> flags =
        new TreeMap<>(
            Map.of("node-id", "1", "cluster-id", "7", "data", "/d", "members", "1=a:1,a:2"));
    for (String each : settings.split(" ", -1)) {
      String[] parts = each.split("=", 2);
      flags.put(parts[0], parts[1]);
    }
    return ServerConfig.load(flags, Map.of(), Optional.empty());
  }
}
