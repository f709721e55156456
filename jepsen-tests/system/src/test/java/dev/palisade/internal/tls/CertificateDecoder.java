package dev.palisade.internal.tls;

import static dev.palisade.internal.tls.DraftCertificate.sequence;

import dev.palisade.fuzz.Decoder;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/**
 * Judges a chain of certificates, as a handshake does. The first byte selects the form:
 *
 * <ul>
 *   <li>even: whole certificates, the holder's first and the trusted one last;
 *   <li>odd: the holder's subject, its alternative names and its CA's name constraints, each after
 *       one byte with its length. The fuzzer cannot keep nested lengths right, so this form puts
 *       the certificates around them.
 * </ul>
 *
 * <p>The limits of a path are checked whatever its signatures are, as if a CA had signed anything.
 */
public final class CertificateDecoder implements Decoder {
  private static final String HOST = "node.a.test";
  private static final byte[] CA = new X500Principal("CN=ca").getEncoded();
  private static final byte[] HOLDER = new X500Principal("CN=" + HOST + ",O=a").getEncoded();

  private static final int PERMITTED = 0xA0;
  private static final int EXCLUDED = 0xA1;
  private static final int EMAIL = 0x81;
  private static final int DNS = 0x82;
  private static final int DIRECTORY = 0xA4;
  private static final int URI = 0x86;
  private static final int IP = 0x87;

  @Override
  public boolean accepts(byte[] input) {
    if (input.length == 0) {
      return false;
    }
    byte[] rest = Arrays.copyOfRange(input, 1, input.length);
    checkValue(rest);
    List<X509Certificate> chain = parse(input[0] % 2 == 0 ? rest : certificatesAround(rest));
    if (chain.isEmpty()) {
      return false;
    }
    for (CertificatePath path : CertificatePath.all(chain, List.of(chain.getLast()))) {
      Decoder.check(
          path.holder().equals(chain.getFirst()) && path.trusted().equals(chain.getLast()),
          "a path leads from the holder to a trusted CA");
    }
    readNames(chain.getFirst());
    checkExclusions(chain.getFirst());
    try {
      CertificatePath path = new CertificatePath(chain);
      path.requireWithinLimits(Usage.SERVER, HOST);
      EtcdChecks.check(path, Usage.SERVER, HOST);
      return true;
    } catch (GeneralSecurityException refused) {
      return false;
    }
  }

  private static void checkValue(byte[] der) {
    Decoder.check(
        Arrays.equals(DerValue.content(sequence(der)), der), "a value gives its content back");
    try {
      byte[] joined = DraftCertificate.join(DerValue.parts(der).toArray(byte[][]::new));
      Decoder.check(Arrays.equals(joined, DerValue.content(der)), "the parts are the content");
    } catch (IllegalArgumentException cutOff) {
      // The documented refusal.
    }
  }

  private static void readNames(X509Certificate holder) {
    boolean _ = HolderNames.serves(holder, HOST) | HolderNames.serves(holder, "10.0.0.1");
    var _ = HolderNames.commonName(holder.getSubjectX500Principal());
    try {
      var _ = CertificateName.ifClaimed(holder);
    } catch (CertificateException refused) {
      // The documented refusal.
    }
  }

  /** A CA that excludes exactly the holder's last name does not vouch for the holder. */
  private static void checkExclusions(X509Certificate holder) {
    List<byte[]> names;
    try {
      names = DerValue.partsOf(holder, HolderNames.ALTERNATIVE_NAMES);
    } catch (IllegalArgumentException cutOff) {
      return;
    }
    if (names.isEmpty() || !List.of(EMAIL, DNS, DIRECTORY, IP).contains(kindOf(names.getLast()))) {
      return;
    }
    byte[] base = names.getLast();
    if (kindOf(base) == IP) {
      byte[] mask = DerValue.content(base);
      Arrays.fill(mask, (byte) -1);
      base = DerValue.of(IP, DraftCertificate.join(DerValue.content(base), mask));
    }
    byte[] constraints = sequence(DerValue.of(EXCLUDED, sequence(base)));
    for (X509Certificate authority : parse(DraftCertificate.ofCa(CA, constraints).unsigned())) {
      try {
        NameConstraints.check(authority, List.of(holder), null);
        Decoder.check(false, "an excluded name is refused");
      } catch (CertificateException refused) {
        // As promised.
      }
    }
  }

  private static int kindOf(byte[] name) {
    return name[0] & 0xFF;
  }

  private static byte[] certificatesAround(byte[] fields) {
    byte[][] values = new byte[3][];
    int at = 0;
    for (int i = 0; i < values.length; i++) {
      int length = at < fields.length ? fields[at++] & 0xFF : 0;
      int end = Math.min(fields.length, at + length);
      values[i] = Arrays.copyOfRange(fields, at, end);
      at = end;
    }
    return DraftCertificate.join(
        DraftCertificate.ofHolder(CA, values[0], values[1]).unsigned(),
        DraftCertificate.ofCa(CA, values[2]).unsigned());
  }

  /** Empty if the JDK refuses them, which ends a handshake before any check of ours. */
  private static List<X509Certificate> parse(byte[] certificates) {
    List<X509Certificate> chain = new ArrayList<>();
    ByteArrayInputStream in = new ByteArrayInputStream(certificates);
    try {
      while (in.available() > 0) {
        chain.add(
            (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in));
      }
      return chain;
    } catch (CertificateException | RuntimeException refused) {
      return List.of();
    }
  }

  @Override
  public List<byte[]> examples() {
    byte[] host = text(DNS, HOST);
    byte[] names =
        sequence(
            host,
            DerValue.of(IP, new byte[] {10, 0, 0, 1}),
            text(URI, "spiffe://7/node/1"),
            text(EMAIL, "x@a.test"));
    byte[] constraints =
        sequence(
            subtrees(
                PERMITTED,
                text(DNS, "a.test"),
                text(URI, "7"),
                text(EMAIL, "a.test"),
                DerValue.of(IP, new byte[] {10, 0, 0, 0, -1, 0, 0, 0}),
                DerValue.of(DIRECTORY, new X500Principal("O=a").getEncoded())),
            subtrees(EXCLUDED, text(DNS, "b.a.test"), text(EMAIL, "y@a.test")));
    byte[] middle = new X500Principal("CN=middle,O=a").getEncoded();
    return List.of(
        fields(HOLDER, names, constraints),
        fields(HOLDER, sequence(text(DNS, "*.a.test")), sequence()),
        fields(HOLDER, sequence(host, DerValue.of(DIRECTORY, HOLDER)), constraints),
        DraftCertificate.join(
            new byte[1],
            DraftCertificate.ofHolder(middle, HOLDER, names).signed(),
            DraftCertificate.ofCa(middle, sequence()).issuedBy(CA).signed(),
            DraftCertificate.ofCa(CA, constraints).signed()));
  }

  private static byte[] fields(byte[]... values) {
    byte[] input = {1};
    for (byte[] value : values) {
      input = DraftCertificate.join(input, new byte[] {(byte) value.length}, value);
    }
    return input;
  }

  private static byte[] subtrees(int list, byte[]... bases) {
    return DerValue.of(
        list,
        DraftCertificate.join(
            Arrays.stream(bases).map(DraftCertificate::sequence).toArray(byte[][]::new)));
  }

  private static byte[] text(int kind, String name) {
    return DerValue.of(kind, name.getBytes(StandardCharsets.US_ASCII));
  }
}
