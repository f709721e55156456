package dev.palisade.guards.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.client.FenceToken;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What every database must keep; each subclass brings one. */
@Timeout(120)
abstract class JdbcGuardTest {
  private static final FenceToken OLD = new FenceToken("report", 7);
  private static final FenceToken NEW = new FenceToken("report", 9);

  final JdbcGuard guard = new JdbcGuard();
  private final ExecutorService other = Executors.newSingleThreadExecutor();

  abstract Connection connect() throws SQLException;

  @BeforeEach
  void createTables() throws SQLException {
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      statement.execute("DROP TABLE IF EXISTS " + JdbcGuard.TABLE);
      statement.execute("DROP TABLE IF EXISTS report");
      statement.execute("CREATE TABLE report (id SERIAL PRIMARY KEY, writer VARCHAR(20))");
      guard.createTable(connection);
      guard.createTable(connection);
    }
  }

  @AfterEach
  void end() {
    other.shutdownNow();
  }

  private void write(Connection connection, String writer) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.executeUpdate("INSERT INTO report (writer) VALUES ('" + writer + "')");
    }
  }

  final void writeGuarded(FenceToken token, String writer) throws SQLException {
    writeGuarded(Connection.TRANSACTION_READ_COMMITTED, token, writer);
  }

  /** Repeats the transaction while the database cannot serialize it, as applications do. */
  private void writeGuarded(int isolation, FenceToken token, String writer) throws SQLException {
    try (Connection connection = connect()) {
      connection.setAutoCommit(false);
      connection.setTransactionIsolation(isolation);
      guard.check(connection, token);
      write(connection, writer);
      connection.commit();
    } catch (SQLException failure) {
      if (!"40001".equals(failure.getSQLState())) {
        throw failure;
      }
      writeGuarded(isolation, token, writer);
    }
  }

  private String writers() throws SQLException {
    StringBuilder writers = new StringBuilder();
    try (Connection connection = connect();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT writer FROM report ORDER BY id")) {
      while (rows.next()) {
        writers.append(rows.getString(1)).append(' ');
      }
    }
    return writers.toString().strip();
  }

  @Test
  void aHolderThatWakesUpAfterTheNextOneHasWrittenIsRefused() throws SQLException {
    for (int trial = 0; trial < 20; trial++) {
      FenceToken zombie = new FenceToken("job-" + trial, 7);
      FenceToken next = new FenceToken("job-" + trial, 9);
      writeGuarded(zombie, "a");
      writeGuarded(next, "b");
      assertThatThrownBy(() -> writeGuarded(zombie, "zombie"))
          .isInstanceOfSatisfying(
              StaleTokenException.class,
              refusal -> {
                assertThat(refusal.presented()).isEqualTo(zombie);
                assertThat(refusal.highestToken()).isEqualTo(9);
              });
    }
    assertThat(writers()).doesNotContain("zombie");
  }

  @Test
  void theNextHolderWaitsForATransactionInFlightAndNothingOfTheFirstFollows() throws Exception {
    try (Connection first = connect()) {
      first.setAutoCommit(false);
      guard.check(first, OLD);
      write(first, "old");
      Future<?> second =
          other.submit(
              () -> {
                writeGuarded(NEW, "new");
                return null;
              });
      assertThatThrownBy(() -> second.get(300, TimeUnit.MILLISECONDS))
          .as("waits for the row")
          .isInstanceOf(TimeoutException.class);
      first.commit();
      second.get(30, TimeUnit.SECONDS);
      assertThatThrownBy(() -> guard.check(first, OLD)).isInstanceOf(StaleTokenException.class);
      first.rollback();
    }
    assertThat(writers()).isEqualTo("old new");
  }

  /** The second one cannot see the row that the first one inserts: it is not in its snapshot. */
  @Test
  void twoFirstTransactionsOfAFenceAtOnceAreBothCommittedAtEveryIsolationLevel() throws Exception {
    for (int isolation :
        new int[] {
          Connection.TRANSACTION_READ_COMMITTED,
          Connection.TRANSACTION_REPEATABLE_READ,
          Connection.TRANSACTION_SERIALIZABLE
        }) {
      FenceToken zombie = new FenceToken("isolation-" + isolation, 7);
      FenceToken next = new FenceToken("isolation-" + isolation, 9);
      try (Connection first = connect()) {
        first.setAutoCommit(false);
        first.setTransactionIsolation(isolation);
        guard.check(first, zombie);
        write(first, "old");
        Future<?> second =
            other.submit(
                () -> {
                  writeGuarded(isolation, next, "new");
                  return null;
                });
        assertThatThrownBy(() -> second.get(300, TimeUnit.MILLISECONDS))
            .as("waits for the row")
            .isInstanceOf(TimeoutException.class);
        first.commit();
        second.get(30, TimeUnit.SECONDS);
      }
      assertThatThrownBy(() -> writeGuarded(isolation, zombie, "zombie"))
          .isInstanceOf(StaleTokenException.class);
    }
    assertThat(writers()).isEqualTo("old new old new old new");
  }

  @Test
  void aZombieThatWaitsForTheNextHoldersTransactionIsRefusedWhenThatCommits() throws Exception {
    writeGuarded(OLD, "old");
    try (Connection second = connect()) {
      second.setAutoCommit(false);
      guard.check(second, NEW);
      write(second, "new");
      Future<?> zombie =
          other.submit(
              () -> {
                writeGuarded(OLD, "zombie");
                return null;
              });
      assertThatThrownBy(() -> zombie.get(300, TimeUnit.MILLISECONDS))
          .isInstanceOf(TimeoutException.class);
      second.commit();
      assertThatThrownBy(() -> zombie.get(30, TimeUnit.SECONDS))
          .hasCauseInstanceOf(StaleTokenException.class);
    }
    assertThat(writers()).isEqualTo("old new");
  }

  @Test
  void aHolderWritesAgainWithTheSameToken() throws SQLException {
    writeGuarded(OLD, "first");
    writeGuarded(OLD, "second");
    assertThat(writers()).isEqualTo("first second");
  }

  /** A database may skip an update that changes nothing, and with it the lock. */
  @Test
  void theNextHolderAlsoWaitsForATransactionThatDidNotChangeTheRow() throws Exception {
    writeGuarded(OLD, "first");
    try (Connection first = connect()) {
      first.setAutoCommit(false);
      guard.check(first, OLD);
      Future<?> second =
          other.submit(
              () -> {
                writeGuarded(NEW, "new");
                return null;
              });
      assertThatThrownBy(() -> second.get(300, TimeUnit.MILLISECONDS))
          .isInstanceOf(TimeoutException.class);
      write(first, "old");
      first.commit();
      second.get(30, TimeUnit.SECONDS);
    }
    assertThat(writers()).isEqualTo("first old new");
  }

  @Test
  void aZombieWhoseSnapshotStillShowsItsOwnTokenIsNotAdmitted() throws SQLException {
    writeGuarded(OLD, "old");
    try (Connection zombie = connect()) {
      zombie.setAutoCommit(false);
      zombie.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
      assertThat(guard.highestToken(zombie, OLD.fence())).isEqualTo(7);
      writeGuarded(NEW, "new");
      assertThatThrownBy(() -> guard.check(zombie, OLD))
          .isInstanceOfSatisfying(
              SQLException.class,
              refusal -> assertThat(refusal.getSQLState()).isIn("40001", "40F01"));
      zombie.rollback();
    }
  }

  @Test
  void fencesWithSimilarNamesHaveTheirOwnMarks() throws SQLException {
    List<String> names =
        List.of("ab", "aB", "Ab", "ab ", "äb", "a\u0308b", "ss", "ß", "😀", "😁", "x".repeat(256));
    try (Connection connection = connect()) {
      connection.setAutoCommit(false);
      for (int i = 0; i < names.size(); i++) {
        guard.check(connection, new FenceToken(names.get(i), 100 - i));
        connection.commit();
      }
      for (int i = 0; i < names.size(); i++) {
        assertThat(guard.highestToken(connection, names.get(i))).isEqualTo(100 - i);
      }
      assertThatThrownBy(() -> guard.check(connection, new FenceToken("ab", 1)))
          .hasMessage("token 1 of fence 'ab' is stale: the database has seen token 100");
      connection.rollback();
    }
  }

  /** The table that version 0.1.0 created, with one mark. */
  final void createEarlierTable(String fence, long token) throws SQLException {
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      statement.execute("DROP TABLE palisade_fence");
      statement.execute(
          "CREATE TABLE palisade_fence (fence VARCHAR(256) PRIMARY KEY, token BIGINT NOT NULL)");
      statement.execute("INSERT INTO palisade_fence VALUES ('" + fence + "', " + token + ")");
      guard.createTable(connection);
    }
  }

  @Test
  void theMarksInATableOfAnEarlierVersionCountAndStayWhereThatVersionReadsThem()
      throws SQLException {
    createEarlierTable("report", 8);
    assertThatThrownBy(() -> writeGuarded(OLD, "zombie")).isInstanceOf(StaleTokenException.class);
    writeGuarded(new FenceToken("report", 8), "same");
    writeGuarded(NEW, "new");
    assertThat(writers()).isEqualTo("same new");
    try (Connection connection = connect();
        Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery("SELECT token FROM palisade_fence WHERE fence = 'report'")) {
      assertThat(row.next()).isTrue();
      assertThat(row.getLong(1)).isEqualTo(9);
    }
  }

  @Test
  void aRefusedMarkOfATransactionThatRollsBackCountsForNothing() throws SQLException {
    try (Connection connection = connect()) {
      connection.setAutoCommit(false);
      guard.check(connection, NEW);
      connection.rollback();
    }
    writeGuarded(OLD, "old");
    assertThat(writers()).isEqualTo("old");
  }

  @Test
  void aConnectionWithoutATransactionIsRefusedBecauseTheCheckWouldProtectNothing()
      throws SQLException {
    try (Connection connection = connect()) {
      assertThatThrownBy(() -> guard.check(connection, OLD))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("setAutoCommit(false)");
    }
  }
}
