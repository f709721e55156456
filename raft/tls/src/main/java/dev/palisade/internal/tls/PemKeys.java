package dev.palisade.internal.tls;

import java.io.IOException;
import java.security.PublicKey;
import java.util.Base64;

/** Converts private keys for libraries that read only one form. */
public final class PemKeys {
  private PemKeys() {}

  /** The key of a certificate as PKCS #8 in PEM, from any form that {@link Tls} reads. */
  public static String asPkcs8(String certificate, String key) throws IOException {
    PublicKey certified =
        Pem.certificates(TlsFolder.CERTIFICATE, certificate).get(0).getPublicKey();
    String body =
        Base64.getMimeEncoder().encodeToString(Pem.key(TlsFolder.KEY, key, certified).getEncoded());
    return "-----BEGIN PRIVATE KEY-----\n" + body + "\n-----END PRIVATE KEY-----\n";
  }
}
