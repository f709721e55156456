package dev.palisade.internal.tls;

import io.netty.util.NetUtil;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * The names for which a CA may vouch (RFC 5280, 4.2.1.10). Where Go and the RFC read a constraint
 * differently, a name passes if either allows it.
 *
 * <p>A name is a GeneralName in DER, whose first byte is its kind. The JDK's list of alternative
 * names will not do: one name that it cannot parse hides all others.
 */
final class NameConstraints {
  static final String EXTENSION = "2.5.29.30";

  private static final byte PERMITTED = (byte) 0xA0;
  private static final byte EXCLUDED = (byte) 0xA1;

  private static final byte EMAIL = (byte) 0x81;
  private static final byte DNS = (byte) 0x82;
  private static final byte DIRECTORY = (byte) 0xA4;
  private static final byte URI = HolderNames.URI_TAG;
  private static final byte IP = (byte) 0x87;
  private static final Set<Byte> KINDS = Set.of(EMAIL, DNS, DIRECTORY, URI, IP);

  private static final Pattern URI_HOST =
      Pattern.compile("[^:/?#]+://(?:[^/?#]*@)?([\\w.*-]+)(?::\\d*)?(?:[/?#].*)?");

  private NameConstraints() {}

  /**
   * Checks the names of the certificates below a CA.
   *
   * @param host the holder's dialled host, which the JDK also finds in a common name
   */
  static void check(X509Certificate authority, List<X509Certificate> below, @Nullable String host)
      throws CertificateException {
    if (authority.getExtensionValue(EXTENSION) == null) {
      return;
    }
    try {
      List<byte[]> permitted = subtrees(authority, PERMITTED);
      List<byte[]> excluded = subtrees(authority, EXCLUDED);
      for (byte[] name : names(below, host)) {
        List<byte[]> bases = ofKind(permitted, name[0]);
        if ((!bases.isEmpty() && bases.stream().noneMatch(base -> includes(base, name, false)))
            || ofKind(excluded, name[0]).stream().anyMatch(base -> includes(base, name, true))) {
          throw new CertificateException(
              "the name constraints of %s forbid '%s'"
                  .formatted(authority.getSubjectX500Principal(), text(name)));
        }
      }
    } catch (IllegalArgumentException e) {
      throw unusable(authority, e);
    }
  }

  /** Whether {@link #check} knows every kind of name that this certificate constrains. */
  static boolean areUnderstood(X509Certificate certificate) throws CertificateException {
    try {
      return Stream.of(PERMITTED, EXCLUDED)
          .flatMap(list -> subtrees(certificate, list).stream())
          .allMatch(base -> KINDS.contains(base[0]));
    } catch (IllegalArgumentException e) {
      throw unusable(certificate, e);
    }
  }

  private static CertificateException unusable(X509Certificate authority, Exception cause) {
    return new CertificateException(
        "cannot apply the name constraints of %s: %s"
            .formatted(authority.getSubjectX500Principal(), cause.getMessage()),
        cause);
  }

  private static List<byte[]> names(List<X509Certificate> below, @Nullable String host) {
    List<byte[]> names = new ArrayList<>();
    for (X509Certificate each : below) {
      names.addAll(DerValue.partsOf(each, HolderNames.ALTERNATIVE_NAMES));
      if (!each.getSubjectX500Principal().getName().isEmpty()) {
        names.add(DerValue.of(DIRECTORY, each.getSubjectX500Principal().getEncoded()));
      }
    }
    if (host != null && NetUtil.createByteArrayFromIpAddressString(host) == null) {
      names.add(DerValue.of(DNS, host.getBytes(StandardCharsets.US_ASCII)));
    }
    return names.stream().filter(name -> KINDS.contains(name[0])).toList();
  }

  private static List<byte[]> subtrees(X509Certificate authority, byte list) {
    return ofKind(DerValue.partsOf(authority, EXTENSION), list).stream()
        .flatMap(each -> DerValue.parts(each).stream())
        .flatMap(subtree -> DerValue.parts(subtree).stream().limit(1))
        .toList();
  }

  private static List<byte[]> ofKind(List<byte[]> values, byte kind) {
    return values.stream().filter(each -> each[0] == kind).toList();
  }

  private static boolean includes(byte[] base, byte[] name, boolean isExclusion) {
    return switch (name[0]) {
      case IP -> isInNetwork(DerValue.content(name), DerValue.content(base));
      case DIRECTORY -> isInDirectory(DerValue.content(name), DerValue.content(base));
      default ->
          includesText(
              name[0], isExclusion ? withoutRoot(text(base)) : text(base), text(name), isExclusion);
    };
  }

  private static boolean includesText(byte kind, String base, String name, boolean isExclusion) {
    if (isExclusion && withoutRoot(name).equalsIgnoreCase(base)) {
      return true;
    }
    return switch (kind) {
      case DNS ->
          isInDomain(name, base, true)
              || (isExclusion
                  && withoutRoot(name).equalsIgnoreCase(base.replaceFirst("^[^.]+", "*")));
      case URI -> isInDomain(hostOf(name), base, !isExclusion);
      default ->
          base.contains("@")
              ? name.equalsIgnoreCase(base)
              : isInDomain(name.substring(name.lastIndexOf('@') + 1), base, !isExclusion);
    };
  }

  /** With a dot at its end, a name means the same host. */
  private static String withoutRoot(String name) {
    return name.length() > 1 && name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
  }

  /** A domain that begins with a dot stands for its subdomains, and an empty one for all hosts. */
  private static boolean isInDomain(String host, String domain, boolean withSubdomains) {
    String name = withoutRoot(host).toLowerCase(Locale.ROOT);
    String base = domain.toLowerCase(Locale.ROOT);
    return base.isEmpty() || base.startsWith(".")
        ? name.endsWith(base)
        : name.equals(base) || (withSubdomains && name.endsWith("." + base));
  }

  /** A network is an address, then a mask. */
  private static boolean isInNetwork(byte[] address, byte[] network) {
    return network.length == 2 * address.length
        && IntStream.range(0, address.length)
            .allMatch(i -> ((address[i] ^ network[i]) & network[address.length + i]) == 0);
  }

  private static boolean isInDirectory(byte[] name, byte[] directory) {
    List<X500Principal> parts = relativeNames(name);
    List<X500Principal> first = relativeNames(directory);
    return parts.size() >= first.size() && parts.subList(0, first.size()).equals(first);
  }

  private static List<X500Principal> relativeNames(byte[] name) {
    return DerValue.parts(name).stream()
        .map(each -> new X500Principal(DerValue.of(DerValue.SEQUENCE, each)))
        .toList();
  }

  private static String hostOf(String uri) {
    Matcher matcher = URI_HOST.matcher(uri);
    if (!matcher.matches()) {
      throw new IllegalArgumentException("the URI '" + uri + "' names no host");
    }
    return matcher.group(1);
  }

  private static String text(byte[] name) {
    byte[] content = DerValue.content(name);
    return switch (name[0]) {
      case IP -> NetUtil.bytesToIpAddress(content);
      case DIRECTORY -> new X500Principal(content).getName();
      default -> new String(content, StandardCharsets.US_ASCII);
    };
  }
}
