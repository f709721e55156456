package dev.palisade.cli.nodes;

import dev.palisade.cli.base.CommandFailed;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.GlobalOptions;
import dev.palisade.cli.base.Reasons;
import dev.palisade.internal.tls.Tls;
import dev.palisade.internal.tls.TlsFiles;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;

/**
 * Reads the pages of the nodes' admin ports: over HTTPS and with the user's certificate if the
 * commands connect over TLS, otherwise over HTTP. Thread-safe.
 */
public final class AdminPages implements AutoCloseable {
  private final HttpClient http;
  private final Duration timeout;
  private final boolean isEncrypted;

  private AdminPages(HttpClient http, Duration timeout, boolean isEncrypted) {
    this.http = http;
    this.timeout = timeout;
    this.isEncrypted = isEncrypted;
  }

  /**
   * Opens a reader with the user's timeout and identity, which connects when first used.
   *
   * @throws CommandFailed if the certificates are unusable
   */
  public static AdminPages open(GlobalOptions options) {
    HttpClient.Builder builder = HttpClient.newBuilder().connectTimeout(options.timeout());
    Optional<TlsFiles> files = options.tls();
    if (files.isPresent()) {
      try (Tls tls = Tls.openForClient(files.get())) {
        builder.sslContext(tls.toPages());
      } catch (IOException e) {
        throw new CommandFailed(ExitCode.USAGE, Reasons.of(e));
      }
    }
    return new AdminPages(builder.build(), options.timeout(), files.isPresent());
  }

  /** Opens a reader for nodes without TLS, whatever the user's identity is. */
  public static AdminPages withoutTls(Duration timeout) {
    return new AdminPages(HttpClient.newBuilder().connectTimeout(timeout).build(), timeout, false);
  }

  /** The address of a page, such as {@code /metrics}, at this admin port, HOST:PORT. */
  public static String address(GlobalOptions options, String endpoint, String page) {
    return address(options.tls().isPresent(), endpoint, page);
  }

  private static String address(boolean isEncrypted, String endpoint, String page) {
    return (isEncrypted ? "https://" : "http://") + endpoint + page;
  }

  /** The text of a page; empty if it cannot be read from here. */
  public Optional<String> read(String endpoint, String page) throws InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(address(isEncrypted, endpoint, page)))
            .timeout(timeout)
            .build();
    try {
      HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
      return answer.statusCode() == 200 ? Optional.of(answer.body()) : Optional.empty();
    } catch (IOException unreachable) {
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    http.close();
  }
}
