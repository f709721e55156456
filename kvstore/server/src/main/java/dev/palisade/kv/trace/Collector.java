package dev.palisade.kv.trace;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.net.URLDecoder;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a node posts its spans. No text of this class shows a header's value or a password.
 *
 * @param endpoint the whole address, without a login
 * @param headers by their names in lower case
 */
public record Collector(String endpoint, Map<String, String> headers) {
  private static final String TRACES = "/v1/traces";
  private static final Pattern ADDRESS =
      Pattern.compile("(https?://)(?:([^/?#\\s]*)@)?([^/?#@\\s]+)((?:/[^?#\\s]*)?)");
  private static final Pattern HEADER_NAME = Pattern.compile("[-a-z0-9!#$%&'*+.^_`|~]+");
  private static final Pattern HEADER_VALUE = Pattern.compile("[ -~]*");

  /** The HTTP client or the exporter sets these. */
  private static final Set<String> RESERVED =
      Set.of("connection", "content-length", "content-type", "expect", "host", "upgrade");

  public Collector {
    headers = Map.copyOf(headers);
  }

  /**
   * The collector at an address such as {@code https://name:password@collector:4318/otlp}. A login
   * becomes basic authentication, and {@code /v1/traces} follows the path unless it ends so.
   *
   * @throws IllegalArgumentException if this is no such address
   */
  public static Collector at(String address) {
    Matcher parts = ADDRESS.matcher(address);
    if (!parts.matches()) {
      throw noAddress();
    }
    String base = parts.group(1) + parts.group(3) + parts.group(4).replaceFirst("/+$", "");
    String endpoint = base.endsWith(TRACES) ? base : base + TRACES;
    try {
      String login = parts.group(2);
      return new Collector(
          URI.create(endpoint).toString(),
          login == null ? Map.of() : Map.of("authorization", basic(login)));
    } catch (IllegalArgumentException e) {
      throw noAddress();
    }
  }

  private static IllegalArgumentException noAddress() {
    return new IllegalArgumentException(
        "is not an http or https address; it may have a login and a path, but no query");
  }

  private static String basic(String login) {
    String pair = decoded(login.contains(":") ? login : login + ":");
    return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8));
  }

  /**
   * The same with further headers, written as OpenTelemetry's own variable has them: {@code
   * name=value,name=value}, with percent-encoded values. They replace a login in the address.
   *
   * @throws IllegalArgumentException naming the place of a pair that cannot be sent
   */
  public Collector with(String pairs) {
    Map<String, String> all = new TreeMap<>(headers);
    String[] each = pairs.split(",", -1);
    for (int i = 0; i < each.length; i++) {
      if (!each[i].isBlank() && !add(each[i], all)) {
        throw new IllegalArgumentException(
            "has a pair, number %d, that is not a header of the form name=value".formatted(i + 1));
      }
    }
    return new Collector(endpoint, all);
  }

  private static boolean add(String pair, Map<String, String> into) {
    String[] parts = pair.split("=", 2);
    String name = parts[0].strip().toLowerCase(Locale.ROOT);
    if (parts.length < 2 || !HEADER_NAME.matcher(name).matches() || RESERVED.contains(name)) {
      return false;
    }
    try {
      String value = decoded(parts[1].strip());
      into.put(name, value);
      return HEADER_VALUE.matcher(value).matches();
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /** A plus sign stays: it is common in keys, and means a space only in forms. */
  private static String decoded(String text) {
    return URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
  }

  @Override
  public String toString() {
    return endpoint;
  }
}
