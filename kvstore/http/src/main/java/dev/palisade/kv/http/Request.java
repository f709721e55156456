package dev.palisade.kv.http;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * What comes before the body of a request, in either version of HTTP.
 *
 * @param target the path and the query, as the client sent them
 * @param headers with names in lower case
 */
public record Request(
    String method,
    String target,
    String path,
    List<Map.Entry<String, String>> headers,
    Channel connection) {
  public static Request of(
      String method,
      String target,
      Iterator<Map.Entry<CharSequence, CharSequence>> given,
      Channel connection) {
    List<Map.Entry<String, String>> headers = new ArrayList<>();
    given.forEachRemaining(
        header ->
            headers.add(
                Map.entry(
                    header.getKey().toString().toLowerCase(Locale.ROOT),
                    header.getValue().toString())));
    return new Request(method, target, target.split("\\?", 2)[0], headers, connection);
  }

  /** This request with the decoded path of its URI; null if the target is no URI with a path. */
  public @Nullable Request decoded() {
    try {
      String decoded = uri().getPath();
      return decoded == null ? null : new Request(method, target, decoded, headers, connection);
    } catch (IllegalArgumentException invalid) {
      return null;
    }
  }

  /** The target of a {@link #decoded} request. */
  public URI uri() {
    return URI.create(target);
  }

  public boolean isRead() {
    return method.equals("GET") || method.equals("HEAD");
  }

  /** Whether the query has this part, such as {@code a=b}. */
  public boolean asks(String part) {
    return List.of(target.split("[?&]", -1)).contains(part);
  }

  /** Whether the query has this parameter, with any value or none. */
  public boolean names(String parameter) {
    return Stream.of(target.split("[?&]", -1))
        .anyMatch(part -> part.split("=", 2)[0].equals(parameter));
  }

  /** The first header with this name, in any case; null if there is none. */
  public @Nullable String header(String name) {
    return headers(name).findFirst().orElse(null);
  }

  /** All headers with this name, in any case. */
  public Stream<String> headers(String name) {
    return headers.stream()
        .filter(header -> header.getKey().equalsIgnoreCase(name))
        .map(Map.Entry::getValue);
  }

  /** The port of this node that was asked. */
  public int localPort() {
    return ((InetSocketAddress) connection.localAddress()).getPort();
  }

  /** What the client has shown; null without TLS. */
  public @Nullable SSLSession session() {
    SslHandler tls = connection.pipeline().get(SslHandler.class);
    return tls == null ? null : tls.engine().getSession();
  }
}
