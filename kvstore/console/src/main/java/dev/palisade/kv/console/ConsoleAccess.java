package dev.palisade.kv.console;

import dev.palisade.kv.http.Request;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides who may see the console, which shows keys and values.
 *
 * <p>Another website that is open in the same browser must not read it. Browsers ensure this,
 * unless the host name of that site resolves to this machine (DNS rebinding). So requests must name
 * an IP address or a name of this node.
 *
 * @param hosts names of this node
 * @param keys says whether a key is valid; empty if everybody who can reach the port may see data
 */
public record ConsoleAccess(Set<String> hosts, Optional<Predicate<String>> keys) {
  private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|\\[[0-9a-fA-F:.]+]");
  private static final Pattern GIVEN = Pattern.compile("(?:^|&)key=([0-9a-f]{32})(?:&|$)");
  private static final String COOKIE = "palisade-console-";

  /** Why this request gets no page at all; empty if it may be answered. */
  Optional<String> refusal(Request request) {
    String host = String.valueOf(request.header("Host"));
    String name = host.replaceFirst(":\\d+$", "").toLowerCase(Locale.ROOT);
    if (!ADDRESS.matcher(name).matches() && !hosts.contains(name)) {
      return Optional.of(
          "this node is not known as '%s'; use its address, or a tunnel to localhost"
              .formatted(name));
    }
    return Optional.empty();
  }

  /** Whether somebody who has not signed in may see data. */
  boolean isOpenTo(Request request) {
    return keys.isEmpty() || keys.get().test(shown(request));
  }

  /** The header that keeps the key of this address, if it has a valid one. */
  Optional<String> cookie(Request request) {
    Matcher given = GIVEN.matcher(String.valueOf(request.uri().getRawQuery()));
    return keys.isPresent() && given.find() && keys.get().test(given.group(1))
        ? Optional.of(
            "%s=%s; Path=/console/; HttpOnly; SameSite=Strict%s"
                .formatted(
                    cookieName(request),
                    given.group(1),
                    request.session() != null ? "; Secure" : ""))
        : Optional.empty();
  }

  private static String shown(Request request) {
    List<String> cookies = request.headers("Cookie").toList();
    String prefix = cookieName(request) + "=";
    for (String each : String.join(";", cookies).split(";")) {
      if (each.strip().startsWith(prefix)) {
        return each.strip().substring(prefix.length());
      }
    }
    return "";
  }

  /** Browsers do not separate cookies by port, and several nodes may share a machine. */
  private static String cookieName(Request request) {
    return COOKIE + request.localPort();
  }
}
