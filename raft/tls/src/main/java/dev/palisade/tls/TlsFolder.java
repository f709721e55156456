package dev.palisade.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * The files of a program's identity, in PEM. Their names are those of a Kubernetes secret of type
 * {@code kubernetes.io/tls}, as cert-manager fills it.
 */
public final class TlsFolder {
  /** The program's certificate, then those between it and the authority, if any. */
  public static final String CERTIFICATE = "tls.crt";

  /** The private key of the certificate, in PKCS #8, PKCS #1 or SEC 1. */
  public static final String KEY = "tls.key";

  /** The authorities to trust; two while one replaces the other. */
  public static final String AUTHORITIES = "ca.crt";

  /** Revoked certificates of these authorities; may be missing. */
  public static final String REVOKED = "ca.crl";

  /** What the files hold. */
  record Contents(String authorities, String certificate, String key, String revoked) {
    /** Without the key, which must not get into a log. */
    @Override
    public String toString() {
      return "contents of a TLS folder";
    }
  }

  private TlsFolder() {}

  static Contents read(Path folder) throws IOException {
    return new Contents(
        required(folder.resolve(AUTHORITIES)),
        required(folder.resolve(CERTIFICATE)),
        required(folder.resolve(KEY)),
        optional(folder.resolve(REVOKED)));
  }

  /** Only what is needed to check others. */
  static Contents readAuthorities(Path folder) throws IOException {
    return new Contents(
        required(folder.resolve(AUTHORITIES)), "", "", optional(folder.resolve(REVOKED)));
  }

  /** Whether the folder has neither a certificate nor a key, as for a client with a token. */
  public static boolean isAnonymous(Path folder) {
    return Files.notExists(folder.resolve(CERTIFICATE)) && Files.notExists(folder.resolve(KEY));
  }

  private static String required(Path file) throws IOException {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (NoSuchFileException e) {
      throw new IOException(
          "%s is missing; the folder of --tls must hold %s, %s and %s"
              .formatted(file, AUTHORITIES, CERTIFICATE, KEY),
          e);
    } catch (IOException e) {
      throw new IOException("cannot read " + file + ": " + e, e);
    }
  }

  private static String optional(Path file) throws IOException {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (NoSuchFileException absent) {
      return "";
    }
  }
}
