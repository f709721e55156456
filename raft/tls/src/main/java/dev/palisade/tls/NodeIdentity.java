package dev.palisade.tls;

import io.netty.util.NetUtil;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What peers and clients expect of a node's certificate.
 *
 * @param host the name or address to which the cluster sends clients for this node
 */
record NodeIdentity(CertificateName name, String host) {
  /** Types of subject alternative names. */
  private static final int DNS_NAME = 2;

  private static final int IP_ADDRESS = 7;

  /** In TLS 1.3, a cipher suite names no kind of key. */
  private static final String ANY_KEY = "UNKNOWN";

  private static final Pattern COMMON_NAME = Pattern.compile("(?:^|,)CN=([^,+]+)");

  /** Who refuses a certificate. */
  enum RefusedBy {
    EVERYBODY,
    PEERS,
    /** Clients that dial another name of the node accept it. */
    CLIENTS_OF_THE_HOST
  }

  record Flaw(RefusedBy refusedBy, String text) {
    boolean preventsServing(boolean hasPeers) {
      return refusedBy == RefusedBy.EVERYBODY || (refusedBy == RefusedBy.PEERS && hasPeers);
    }
  }

  /** Why others would refuse these credentials, which are valid now; empty if they would not. */
  List<Flaw> flawsOf(Credentials credentials) {
    List<Flaw> flaws = new ArrayList<>();
    X509Certificate[] chain = credentials.chain().toArray(X509Certificate[]::new);
    try {
      if (!CertificateName.of(credentials.own()).equals(Optional.of(name))) {
        flaws.add(new Flaw(RefusedBy.PEERS, "the certificate lacks the URI of this node, " + name));
      }
      if (!hasHost(credentials.own())) {
        flaws.add(
            new Flaw(
                RefusedBy.CLIENTS_OF_THE_HOST,
                "the certificate lacks the host " + host + ", to which clients are sent"));
      }
      credentials.authorities().checkServerTrusted(chain, ANY_KEY);
    } catch (CertificateException e) {
      flaws.add(
          new Flaw(
              RefusedBy.EVERYBODY, "the certificate must serve as a server's: " + e.getMessage()));
    }
    try {
      credentials.authorities().checkClientTrusted(chain, ANY_KEY);
    } catch (CertificateException e) {
      flaws.add(
          new Flaw(RefusedBy.PEERS, "the certificate must serve as a client's: " + e.getMessage()));
    }
    return List.copyOf(flaws);
  }

  /** As the JDK checks a server (RFC 2818, 3.1). */
  private boolean hasHost(X509Certificate certificate) throws CertificateException {
    byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
    if (address != null) {
      return names(certificate, IP_ADDRESS).stream()
          .map(NetUtil::createByteArrayFromIpAddressString)
          .anyMatch(each -> Arrays.equals(each, address));
    }
    List<String> names = names(certificate, DNS_NAME);
    if (!names.isEmpty()) {
      return names.stream().anyMatch(this::coversHost);
    }
    Matcher common = COMMON_NAME.matcher(certificate.getSubjectX500Principal().getName());
    return common.find() && coversHost(common.group(1));
  }

  private boolean coversHost(String certified) {
    String pattern = Pattern.quote(certified.toLowerCase(Locale.ROOT)).replace("*", "\\E[^.]*\\Q");
    return host.toLowerCase(Locale.ROOT).matches(pattern + "\\.?");
  }

  private static List<String> names(X509Certificate certificate, int type)
      throws CertificateException {
    Collection<List<?>> all = certificate.getSubjectAlternativeNames();
    return all == null
        ? List.of()
        : all.stream()
            .filter(each -> each.get(0).equals(type))
            .map(each -> String.valueOf(each.get(1)))
            .toList();
  }
}
