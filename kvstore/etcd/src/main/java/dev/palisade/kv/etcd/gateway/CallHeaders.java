package dev.palisade.kv.etcd.gateway;

import dev.palisade.kv.etcd.call.EtcdErrors;
import dev.palisade.kv.http.Request;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Reads what gRPC needs of a call from the headers of its request. */
final class CallHeaders {
  private static final String METADATA = "grpc-metadata-";

  /** Headers that are metadata without that prefix. */
  private static final Set<String> PASSED =
      Set.of("authorization", "token", "palisade-fence", "user-agent");

  private static final Pattern NAME_OF_TEXT = Pattern.compile("[a-z0-9_.-]+(?<!-bin)");
  private static final Pattern TIMEOUT = Pattern.compile("[0-9]{1,8}[HMSmun]");

  private CallHeaders() {}

  static Metadata metadata(Request request) {
    Metadata metadata = new Metadata();
    metadata.put(Visitor.SENDS_JSON, "true");
    for (Map.Entry<String, String> header : request.headers()) {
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
  static OptionalLong timeoutNanos(Request request) {
    String text = request.header("grpc-timeout");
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
