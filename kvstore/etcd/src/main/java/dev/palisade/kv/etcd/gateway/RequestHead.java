package dev.palisade.kv.etcd.gateway;

import dev.palisade.kv.etcd.call.EtcdErrors;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What comes before the body of a request, in either version of HTTP.
 *
 * @param target the path and the query
 * @param headers with names in lower case
 */
record RequestHead(String method, String target, List<Map.Entry<String, String>> headers) {
  private static final String METADATA = "grpc-metadata-";

  /** Headers that are metadata without that prefix. */
  private static final Set<String> PASSED =
      Set.of("authorization", "token", "palisade-fence", "user-agent");

  private static final Pattern NAME_OF_TEXT = Pattern.compile("[a-z0-9_.-]+(?<!-bin)");
  private static final Pattern TIMEOUT = Pattern.compile("[0-9]{1,8}[HMSmun]");

  static RequestHead of(
      String method, String target, Iterator<Map.Entry<CharSequence, CharSequence>> given) {
    List<Map.Entry<String, String>> headers = new ArrayList<>();
    given.forEachRemaining(
        header ->
            headers.add(
                Map.entry(
                    header.getKey().toString().toLowerCase(Locale.ROOT),
                    header.getValue().toString())));
    return new RequestHead(method, target, headers);
  }

  boolean isRead() {
    return method.equals("GET") || method.equals("HEAD");
  }

  String path() {
    return target.split("\\?", 2)[0];
  }

  /** Whether the query has this part, such as {@code a=b}. */
  boolean asks(String part) {
    return List.of(target.split("[?&]", -1)).contains(part);
  }

  /** Whether the query has this parameter, with any value or none. */
  boolean names(String parameter) {
    return Stream.of(target.split("[?&]", -1))
        .anyMatch(part -> part.split("=", 2)[0].equals(parameter));
  }

  @Nullable String header(String name) {
    return headers.stream()
        .filter(header -> header.getKey().equals(name))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(null);
  }

  Metadata metadata() {
    Metadata metadata = new Metadata();
    metadata.put(Visitor.SENDS_JSON, "true");
    for (Map.Entry<String, String> header : headers) {
      String given = header.getKey();
      String name = given.startsWith(METADATA) ? given.substring(METADATA.length()) : given;
      if (PASSED.contains(given) || (!name.equals(given) && NAME_OF_TEXT.matcher(name).matches())) {
        metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), header.getValue());
      }
    }
    return metadata;
  }

  /**
   * How long the client waits; empty if it does not say.
   *
   * @throws io.grpc.StatusRuntimeException if its header is invalid
   */
  OptionalLong timeoutNanos() {
    String text = header("grpc-timeout");
    if (text == null) {
      return OptionalLong.empty();
    }
    if (!TIMEOUT.matcher(text).matches()) {
      throw EtcdErrors.own(
          Status.INVALID_ARGUMENT,
          "invalid Grpc-Timeout '%s'; expected a number and a unit, such as 5S or 250m"
              .formatted(text));
    }
    TimeUnit unit =
        switch (text.charAt(text.length() - 1)) {
          case 'H' -> TimeUnit.HOURS;
          case 'M' -> TimeUnit.MINUTES;
          case 'S' -> TimeUnit.SECONDS;
          case 'm' -> TimeUnit.MILLISECONDS;
          case 'u' -> TimeUnit.MICROSECONDS;
          default -> TimeUnit.NANOSECONDS;
        };
    return OptionalLong.of(unit.toNanos(Long.parseLong(text.substring(0, text.length() - 1))));
  }
}
