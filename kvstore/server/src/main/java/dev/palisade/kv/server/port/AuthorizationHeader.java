package dev.palisade.kv.server.port;

import com.google.common.hash.Hashing;
import dev.palisade.kv.access.Proof;
import dev.palisade.kv.etcd.auth.LoginTokens.Login;
import io.grpc.Metadata;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Reads the metadata {@code authorization}: a token, or a name and a password. Stateless. */
public final class AuthorizationHeader {
  public static final Metadata.Key<String> KEY =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
  public static final String BASIC = "Basic ";
  static final String BEARER = "Bearer ";

  private AuthorizationHeader() {}

  public static String tokenIn(String header) {
    return header.substring(header.startsWith(BEARER) ? BEARER.length() : 0).strip();
  }

  /** What the header proves as a long-lived token. */
  public static Proof.Token proofOf(String header) {
    byte[] token = tokenIn(header).getBytes(StandardCharsets.UTF_8);
    return new Proof.Token(Hashing.sha256().hashBytes(token).toString());
  }

  /** Null if it has no name and password. */
  public static @Nullable Login loginIn(String header) {
    if (!header.startsWith(BASIC)) {
      return null;
    }
    try {
      byte[] decoded = Base64.getDecoder().decode(header.substring(BASIC.length()).strip());
      String[] parts = new String(decoded, StandardCharsets.UTF_8).split(":", 2);
      return parts.length == 2 ? new Login(parts[0], parts[1]) : null;
    } catch (IllegalArgumentException malformed) {
      return null;
    }
  }
}
