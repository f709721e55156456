package dev.palisade.guards.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.palisade.client.FenceToken;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Against a MariaDB server of its own, with both drivers and both ways of counting rows. */
@Tag("slow")
@EnabledIf(
    value = "dev.palisade.guards.jdbc.MariaDbServer#isInstalled",
    disabledReason = "MariaDB is not installed")
final class MariaDbGuardTest {
  private static @Nullable MariaDbServer server;

  @BeforeAll
  static void startServer(@TempDir Path folder) throws IOException, InterruptedException {
    server = MariaDbServer.start(folder);
  }

  @AfterAll
  static void stopServer() {
    if (server != null) {
      server.close();
    }
  }

  @Nested
  final class MariaDbDriverCountsFoundRows extends Cases {
    MariaDbDriverCountsFoundRows() {
      super("mariadb", "&useAffectedRows=false");
    }
  }

  @Nested
  final class MariaDbDriverCountsChangedRows extends Cases {
    MariaDbDriverCountsChangedRows() {
      super("mariadb", "&useAffectedRows=true");
    }
  }

  @Nested
  final class MySqlDriverCountsFoundRows extends Cases {
    MySqlDriverCountsFoundRows() {
      super("mysql", "&useAffectedRows=false");
    }
  }

  @Nested
  final class MySqlDriverCountsChangedRows extends Cases {
    MySqlDriverCountsChangedRows() {
      super("mysql", "&useAffectedRows=true");
    }
  }

  abstract static class Cases extends JdbcGuardTest {
    private final String driver;
    private final String options;

    Cases(String driver, String options) {
      this.driver = driver;
      this.options = options;
    }

    @Override
    Connection connect() throws SQLException {
      return Objects.requireNonNull(server).connect(driver, options);
    }

    private Connection transactionAfter(String... statements) throws SQLException {
      Connection connection = connect();
      try (Statement statement = connection.createStatement()) {
        for (String each : statements) {
          statement.execute(each);
        }
      }
      connection.setAutoCommit(false);
      return connection;
    }

    @Test
    void theFirstTokensOfTwoFencesDoNotWaitForEachOther() throws SQLException {
      try (Connection one = transactionAfter();
          Connection two = transactionAfter("SET innodb_lock_wait_timeout = 1")) {
        guard.check(one, new FenceToken("a", 1));
        guard.check(two, new FenceToken("b", 2));
        one.commit();
        two.commit();
        assertThat(guard.highestToken(one, "b")).isEqualTo(2);
      }
    }

    @Test
    void aRowThatTwoNamesShareCountsForBothAndTheRefusalSaysSo() throws SQLException {
      createEarlierTable("shard/aB", 20);
      for (String name : List.of("shard/Ab", "shard/aB")) {
        assertThatThrownBy(() -> writeGuarded(new FenceToken(name, 10), "late"))
            .isInstanceOf(StaleTokenException.class)
            .hasMessageContaining("the collation of table palisade_fence does not tell");
      }
    }

    /** The statements of the manual. */
    @Test
    void aTableOfAnEarlierVersionKeepsItsMarksWhenItsNamesAreSeparated() throws SQLException {
      createEarlierTable("shard/aB", 20);
      transactionAfter(
              "ALTER TABLE palisade_fence MODIFY fence VARCHAR(256) COLLATE utf8mb4_nopad_bin",
              "INSERT INTO palisade_fence SELECT 'shard/Ab', token FROM palisade_fence"
                  + " WHERE fence = 'shard/aB'")
          .close();
      writeGuarded(new FenceToken("shard/aB", 30), "one");
      assertThatThrownBy(() -> writeGuarded(new FenceToken("shard/Ab", 10), "late"))
          .hasMessageEndingWith("has seen token 20");
      writeGuarded(new FenceToken("shard/Ab", 25), "other");
    }

    @Test
    void aTableWithoutTransactionsIsRefused() throws SQLException {
      createEarlierTable("report", 1);
      try (Connection connection =
          transactionAfter("ALTER TABLE palisade_fence MODIFY fence VARCHAR(200), ENGINE=MyISAM")) {
        for (JdbcGuard each : List.of(guard, new JdbcGuard("guard.palisade_fence"))) {
          assertThatThrownBy(() -> each.createTable(connection)).hasMessageContaining("MyISAM");
          assertThatThrownBy(() -> each.check(connection, new FenceToken("report", 2)))
              .isInstanceOf(IllegalStateException.class)
              .hasMessageContaining("ENGINE=InnoDB");
        }
      }
    }

    @Test
    void aNameThatTheServerWouldCutIsRefused() throws SQLException {
      try (Connection connection = transactionAfter("SET sql_mode = ''")) {
        assertThatThrownBy(() -> guard.check(connection, new FenceToken("x".repeat(257), 1)))
            .isInstanceOfSatisfying(
                SQLException.class, refusal -> assertThat(refusal.getSQLState()).startsWith("22"));
      }
    }

    @Test
    void aConflictOfSnapshotsAsksForARepeat() throws SQLException {
      FenceToken token = new FenceToken("report", 9);
      writeGuarded(new FenceToken("report", 7), "old");
      try (Connection connection = transactionAfter()) {
        try (Statement statement = connection.createStatement()) {
          statement.execute("SET innodb_snapshot_isolation = ON");
        } catch (SQLException unknown) {
          abort("this MariaDB has no snapshot isolation: " + unknown.getMessage());
        }
        assertThat(guard.highestToken(connection, "report")).isEqualTo(7);
        writeGuarded(token, "new");
        assertThatThrownBy(() -> guard.check(connection, token))
            .isInstanceOfSatisfying(
                SQLException.class,
                failure -> assertThat(failure.getSQLState()).isEqualTo("40001"));
        connection.rollback();
        guard.check(connection, token);
      }
    }
  }
}
