package dev.palisade.internal.tls;

import io.netty.util.NetUtil;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;

/** The common name and the hosts in a certificate. */
public final class HolderNames {
  static final String ALTERNATIVE_NAMES = "2.5.29.17";
  static final byte URI_TAG = (byte) 0x86;

  /** Types of subject alternative names. */
  private static final int DNS_NAME = 2;

  private static final int IP_ADDRESS = 7;

  private static final Pattern ATTRIBUTE = Pattern.compile("(?:\\\\.|[^,+\\\\])++", Pattern.DOTALL);
  private static final Pattern ESCAPE = Pattern.compile("\\\\(00|.)", Pattern.DOTALL);

  private HolderNames() {}

  /** Of several, the last in the certificate counts, as in etcd. RFC 2253 writes that one first. */
  public static Optional<String> commonName(X500Principal subject) {
    return ATTRIBUTE
        .matcher(subject.getName())
        .results()
        .map(MatchResult::group)
        .filter(each -> each.startsWith("CN="))
        .findFirst()
        .map(each -> each.substring("CN=".length()))
        .filter(value -> !value.isEmpty() && !value.startsWith("#")) // That is not a text.
        .map(value -> ESCAPE.matcher(value).replaceAll(HolderNames::unescaped));
  }

  private static String unescaped(MatchResult escape) {
    return escape.group(1).equals("00") ? "\0" : Matcher.quoteReplacement(escape.group(1));
  }

  /** Whether an alternative name is this name or address. Resolves nothing. */
  static boolean covers(X509Certificate certificate, String host) {
    byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
    return address == null
        ? names(certificate, DNS_NAME).stream().anyMatch(each -> matches(each, host))
        : names(certificate, IP_ADDRESS).stream()
            .map(NetUtil::createByteArrayFromIpAddressString)
            .anyMatch(each -> Arrays.equals(each, address));
  }

  /** As the JDK checks a server: without DNS names, the common name counts (RFC 2818, 3.1). */
  static boolean serves(X509Certificate certificate, String host) {
    return covers(certificate, host)
        || (NetUtil.createByteArrayFromIpAddressString(host) == null
            && names(certificate, DNS_NAME).isEmpty()
            && commonName(certificate.getSubjectX500Principal())
                .filter(name -> matches(name, host))
                .isPresent());
  }

  /** Also those that the JDK takes for malformed, such as one without a scheme. */
  static List<String> uris(X509Certificate certificate) throws CertificateParsingException {
    try {
      return DerValue.partsOf(certificate, ALTERNATIVE_NAMES).stream()
          .filter(name -> name[0] == URI_TAG)
          .map(name -> new String(DerValue.content(name), StandardCharsets.US_ASCII))
          .toList();
    } catch (IllegalArgumentException e) {
      throw new CertificateParsingException("invalid alternative names: " + e.getMessage(), e);
    }
  }

  static boolean hasHosts(X509Certificate certificate) {
    return !names(certificate, DNS_NAME).isEmpty() || !names(certificate, IP_ADDRESS).isEmpty();
  }

  /** A wildcard stands for the first label, or a part of it (RFC 6125, 6.4.3). */
  private static boolean matches(String certified, String host) {
    String pattern =
        Pattern.quote(certified.toLowerCase(Locale.ROOT))
            .replaceFirst("^([^.*]*)\\*", "$1\\\\E[^.]*\\\\Q");
    return host.toLowerCase(Locale.ROOT).matches(pattern + "\\.?");
  }

  private static List<String> names(X509Certificate certificate, int type) {
    try {
      Collection<List<?>> all = certificate.getSubjectAlternativeNames();
      return all == null
          ? List.of()
          : all.stream()
              .filter(each -> each.get(0).equals(type))
              .map(each -> String.valueOf(each.get(1)))
              .toList();
    } catch (CertificateParsingException malformed) {
      return List.of();
    }
  }
}
