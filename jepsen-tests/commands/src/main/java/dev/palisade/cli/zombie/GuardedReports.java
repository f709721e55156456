package dev.palisade.cli.zombie;

import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedException;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.PalisadeException;
import dev.palisade.client.WriteOptions;
import dev.palisade.guards.jdbc.JdbcGuard;
import dev.palisade.guards.jdbc.StaleTokenException;
import dev.palisade.guards.requests.TokenHeader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * Writes reports to the three places of the demo, always with the token of the lock. None of the
 * places trusts the writer: each of them refuses stale tokens. Safe for many threads.
 */
final class GuardedReports {
  /** Where a report is written. */
  enum Place {
    STORE,
    TABLE,
    FILES;

    /** The name of the place in the output. */
    String text() {
      return switch (this) {
        case STORE -> "store";
        case TABLE -> "SQL table";
        case FILES -> "file service";
      };
    }
  }

  private static final Duration REQUEST = Duration.ofSeconds(10);
  private static final int ATTEMPTS = 20;
  private static final long PAUSE_MILLIS = 50;
  private static final int NO_CONTENT = 204;
  private static final int PRECONDITION_FAILED = 412;

  private final PalisadeClient client;
  private final String databaseUrl;
  private final URI files;
  private final JdbcGuard guard = new JdbcGuard();
  private final HttpClient http = HttpClient.newBuilder().connectTimeout(REQUEST).build();

  /**
   * @param files ends with a slash; the name of the lock follows it
   */
  GuardedReports(PalisadeClient client, String databaseUrl, URI files) {
    this.client = client;
    this.databaseUrl = databaseUrl;
    this.files = files;
  }

  /** The key of a report in the store. */
  static String key(String lock) {
    return lock + "/text";
  }

  /**
   * Writes the report that this lock protects, and tries again after temporary failures.
   *
   * @return why the place refused the token; empty if the report was written
   */
  Optional<String> write(Place place, FenceToken token, String text)
      throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        return switch (place) {
          case STORE -> writeToStore(token, text);
          case TABLE -> writeToTable(token, text);
          case FILES -> writeToFiles(token, text);
        };
      } catch (IOException | SQLException | PalisadeException failure) {
        if (attempt == ATTEMPTS) {
          throw new IOException(
              "could not write to the " + place.text() + ": " + failure.getMessage(), failure);
        }
        Thread.sleep(PAUSE_MILLIS);
      }
    }
  }

  private Optional<String> writeToStore(FenceToken token, String text) {
    try {
      client.put(key(token.fence()), text, WriteOptions.fencedBy(token));
      return Optional.empty();
    } catch (FencedException refusal) {
      return Optional.of(
          "token %d of fence '%s' is stale: token %d is held by %s"
              .formatted(
                  refusal.presentedToken(),
                  token.fence(),
                  refusal.currentToken(),
                  refusal.holder()));
    }
  }

  private Optional<String> writeToTable(FenceToken token, String text) throws SQLException {
    try (Connection connection = DriverManager.getConnection(databaseUrl)) {
      connection.setAutoCommit(false);
      guard.check(connection, token);
      try (PreparedStatement write =
          connection.prepareStatement("MERGE INTO report KEY (name) VALUES (?, ?)")) {
        write.setString(1, token.fence());
        write.setString(2, text);
        write.executeUpdate();
      }
      connection.commit();
      return Optional.empty();
    } catch (StaleTokenException refusal) {
      return Optional.of(String.valueOf(refusal.getMessage()));
    }
  }

  private Optional<String> writeToFiles(FenceToken token, String text)
      throws IOException, InterruptedException {
    HttpRequest put =
        HttpRequest.newBuilder(files.resolve(token.fence()))
            .timeout(REQUEST)
            .header(TokenHeader.NAME, TokenHeader.encode(token))
            .PUT(HttpRequest.BodyPublishers.ofString(text))
            .build();
    HttpResponse<String> response = http.send(put, HttpResponse.BodyHandlers.ofString());
    return switch (response.statusCode()) {
      case NO_CONTENT -> Optional.empty();
      case PRECONDITION_FAILED -> Optional.of(response.body());
      default -> throw new IOException("status " + response.statusCode());
    };
  }
}
