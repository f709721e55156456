package dev.palisade.guards.jdbc;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Against a PostgreSQL server of its own; skipped where Debian's package is not installed. */
@EnabledIf(
    value = "dev.palisade.guards.jdbc.PostgresServer#isInstalled",
    disabledReason = "PostgreSQL is not installed")
final class PostgresGuardTest extends JdbcGuardTest {
  private static @Nullable PostgresServer server;

  @BeforeAll
  static void startServer(@TempDir Path folder) throws IOException, InterruptedException {
    server = PostgresServer.start(folder);
  }

  @AfterAll
  static void stopServer() throws IOException, InterruptedException {
    if (server != null) {
      server.close();
    }
  }

  @Override
  Connection connect() throws SQLException {
    return DriverManager.getConnection(Objects.requireNonNull(server).url());
  }
}
