package dev.palisade.guards.jdbc;

import dev.palisade.client.FenceToken;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Savepoint;

/** Raises marks with plain UPDATE, INSERT and SELECT, which every database has. */
final class StandardMarks {
  private StandardMarks() {}

  /** Locks the row and raises it, unless it is higher; returns the row. */
  static Mark raise(Connection connection, String table, FenceToken token) throws SQLException {
    Mark raised = new Mark(token.fence(), token.token());
    if (update(connection, table, token)) {
      return raised;
    }
    if (Mark.read(connection, table, token.fence()).isEmpty()) {
      insert(connection, table, token);
    }
    // Another transaction may have inserted the row first, with a lower token or a higher one.
    if (update(connection, table, token)) {
      return raised;
    }
    // This read takes no lock and may see an old snapshot: it can refuse a token, never admit one.
    return Mark.read(connection, table, token.fence())
        .filter(mark -> mark.token() > token.token())
        .orElseThrow(() -> newerThanSnapshot(token));
  }

  private static SQLException newerThanSnapshot(FenceToken token) {
    return new SQLTransactionRollbackException(
        ("cannot check token %d of fence '%s': another transaction stored a token of this fence at"
                + " the same time; roll back and repeat the transaction")
            .formatted(token.token(), token.fence()),
        JdbcGuard.SERIALIZATION_FAILURE);
  }

  /** Returns whether the row exists and was not higher. */
  private static boolean update(Connection connection, String table, FenceToken token)
      throws SQLException {
    try (PreparedStatement update =
        connection.prepareStatement(
            "UPDATE " + table + " SET token = ? WHERE fence = ? AND token <= ?")) {
      update.setLong(1, token.token());
      update.setString(2, token.fence());
      update.setLong(3, token.token());
      return update.executeUpdate() == 1;
    }
  }

  /**
   * Inserts the row unless it exists; a savepoint, since a failure may end a transaction. The
   * savepoint ends with the transaction: the drivers of SQL Server and Oracle cannot release one.
   */
  private static void insert(Connection connection, String table, FenceToken token)
      throws SQLException {
    Savepoint before = connection.setSavepoint();
    try (PreparedStatement insert =
        connection.prepareStatement("INSERT INTO " + table + " (fence, token) VALUES (?, ?)")) {
      insert.setString(1, token.fence());
      insert.setLong(2, token.token());
      insert.executeUpdate();
    } catch (SQLException failure) {
      try {
        connection.rollback(before);
      } catch (SQLException savepointGone) {
        // A deadlock takes the savepoint with it. The first failure tells the caller to repeat.
        failure.addSuppressed(savepointGone);
        throw failure;
      }
      if (!isDuplicate(failure)) {
        throw failure;
      }
    }
  }

  /** SQLSTATE class 23, a violated constraint: here it can only be the primary key. */
  private static boolean isDuplicate(SQLException failure) {
    String state = failure.getSQLState();
    return state != null && state.startsWith("23");
  }
}
