package dev.palisade.internal.tls;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLException;

/**
 * The versions of TLS that a program speaks, and their cipher suites.
 *
 * @param suitesOf12 some of {@link #SUITES_OF_12}; empty if it does not speak TLS 1.2
 */
public record Protocols(boolean has13, List<String> suitesOf12) {
  /** AES has instructions of its own on every server's processor; the shorter key is faster. */
  public static final List<String> SUITES_OF_13 =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  /** Those with forward secrecy and authenticated encryption, which HTTP/2 demands too. */
  public static final List<String> SUITES_OF_12 =
      List.of(
          "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384", "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
              "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");

  /** Only TLS 1.3. */
  public static final Protocols NEWEST = new Protocols(true, List.of());

  /** TLS 1.2 and 1.3. */
  public static final Protocols BOTH = new Protocols(true, SUITES_OF_12);

  /**
   * A resumed session skips the check of the certificate, so nobody may resume one. A ticket of TLS
   * 1.3 is valid for seven days at most (RFC 8446, 4.6.1), and a JDK that should make sessions last
   * longer sends none. A shorter time does not help: the JDK leaves it to the client to obey it.
   */
  private static final int NO_TICKETS_SECONDS = 8 * 24 * 3_600;

  /** A context for these protocols that resumes no session. */
  SslContext context(SslContextBuilder builder) {
    builder.sessionTimeout(NO_TICKETS_SECONDS);
    if (suitesOf12.isEmpty()) {
      return build(builder.protocols("TLSv1.3").ciphers(SUITES_OF_13));
    }
    List<String> suites = new ArrayList<>(has13 ? SUITES_OF_13 : List.of());
    suites.addAll(suitesOf12);
    builder.protocols(has13 ? List.of("TLSv1.3", "TLSv1.2") : List.of("TLSv1.2")).ciphers(suites);
    return new ContextPerConnection(() -> build(builder));
  }

  private static SslContext build(SslContextBuilder builder) {
    try {
      return builder.build();
    } catch (SSLException e) {
      throw cannotSpeak(e);
    }
  }

  static IllegalStateException cannotSpeak(Exception cause) {
    return new IllegalStateException("this JDK cannot speak TLS: " + cause.getMessage(), cause);
  }
}
