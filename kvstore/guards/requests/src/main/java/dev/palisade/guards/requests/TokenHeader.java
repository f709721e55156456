package dev.palisade.guards.requests;

import dev.palisade.client.FenceToken;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A fencing token as a header: {@code palisade-fence: report#7}, the name as in a URL. A service
 * also takes {@code report:7}, as the command and the etcd port do.
 */
public final class TokenHeader {
  /** The name of the header, over gRPC and HTTP. */
  public static final String NAME = "palisade-fence";

  private TokenHeader() {}

  /** The value of the header. */
  public static String encode(FenceToken token) {
    return URLEncoder.encode(token.fence(), StandardCharsets.UTF_8) + "#" + token.token();
  }

  /** The token of this fence in a header; null if there is none, or it is not valid. */
  static @Nullable FenceToken decode(@Nullable String value, String fence) {
    if (value == null || !value.matches("([^#]+#|.+:)[0-9]{1,18}")) {
      return null;
    }
    int mark = Math.max(value.lastIndexOf('#'), value.lastIndexOf(':'));
    String name = value.substring(0, mark);
    try {
      boolean isPlain = value.charAt(mark) == ':' && name.equals(fence);
      return isPlain || URLDecoder.decode(name, StandardCharsets.UTF_8).equals(fence)
          ? new FenceToken(fence, Long.parseLong(value.substring(mark + 1)))
          : null;
    } catch (IllegalArgumentException invalid) {
      return null;
    }
  }

  /** The message for a refused caller. */
  static String refusal(@Nullable FenceToken token, String fence, long mark) {
    return token == null
        ? "a token of fence '" + fence + "' is required in the header " + NAME
        : "token "
            + token.token()
            + " of fence '"
            + fence
            + "' is stale: token "
            + mark
            + " was seen";
  }
}
