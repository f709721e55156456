package dev.palisade.internal.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Decides during each handshake whether to trust the other side. One class for every port and every
 * connection, so that none of them skips a check: signed by an authority, valid now, not revoked,
 * meant for this use, and with a name that the rule accepts. Only {@link #ofVisitors} accepts the
 * certificate of a monitor.
 */
final class Trust extends X509ExtendedTrustManager {
  private static final Logger LOG = Logger.getLogger("palisade.tls");

  /** Counts refusals of the whole process: strangers can cause as many as they like. */
  private static final AtomicLong REFUSED = new AtomicLong();

  /** Whom to accept among the holders of trusted certificates. */
  @FunctionalInterface
  interface Rule {
    /**
     * @throws CertificateException if the name does not fit; the message says why
     */
    void check(X509Certificate certificate) throws CertificateException;
  }

  /** How to recognize a server. */
  enum ServerNames {
    /** By the host name that was dialled, as browsers do it. */
    HOST,
    /** By the rule alone. */
    RULE,
    /** Not at all, between nodes that have signed their own certificates. */
    UNCHECKED
  }

  /** One of the checks of {@link Authorities}. */
  private interface Check {
    void run(Authorities authorities) throws CertificateException;
  }

  private final Supplier<Credentials> current;
  private final ServerNames serverNames;
  private final Rule rule;
  private final boolean acceptsMonitors;

  Trust(Supplier<Credentials> current, ServerNames serverNames, Rule rule) {
    this(current, serverNames, rule, false);
  }

  private Trust(
      Supplier<Credentials> current, ServerNames serverNames, Rule rule, boolean acceptsMonitors) {
    this.current = current;
    this.serverNames = serverNames;
    this.rule = rule;
    this.acceptsMonitors = acceptsMonitors;
  }

  /** For a port on which a certificate opens nothing but metrics and health checks. */
  static Trust ofVisitors(Supplier<Credentials> current, Rule rule) {
    return new Trust(current, ServerNames.RULE, rule, true);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain, authorities -> authorities.checkClient(chain, type));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    checkClientTrusted(chain, type);
  }

  /** Without a connection there is no host name to compare. */
  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    if (serverNames == ServerNames.HOST) {
      throw new CertificateException("the host name is unknown");
    }
    check(chain, authorities -> authorities.checkServer(chain, type));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    checkServerTrusted(chain, type);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    if (serverNames == ServerNames.UNCHECKED) {
      return;
    }
    if (serverNames == ServerNames.RULE) {
      checkServerTrusted(chain, type);
      return;
    }
    check(chain, authorities -> authorities.checkServer(chain, type, engine));
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return acceptsMonitors
        ? current.get().allAuthorities().toArray(X509Certificate[]::new)
        : current.get().authorities().jdk().getAcceptedIssuers();
  }

  private void check(X509Certificate[] chain, Check check) throws CertificateException {
    Credentials credentials = current.get();
    try {
      check.run(
          credentials.monitoringAbove(chain).orElse(credentials.authoritiesAt(Instant.now())));
      if (!acceptsMonitors && credentials.isOfMonitor(chain)) {
        throw new CertificateException(
            "it is for monitoring, and opens only the admin port and listen-metrics");
      }
      credentials.requireNotRevoked(chain);
      rule.check(chain[0]);
    } catch (CertificateException e) {
      long times = REFUSED.incrementAndGet();
      if (Long.bitCount(times) == 1) {
        LOG.log(
            Level.WARNING,
            "refused the certificate of {0}: {1} ({2} refused so far)",
            new Object[] {subject(chain), e.getMessage(), times});
      }
      throw e;
    }
  }

  private static String subject(X509Certificate[] chain) {
    return chain.length == 0 ? "nobody" : chain[0].getSubjectX500Principal().getName();
  }
}
