package dev.palisade.guards.jdbc;

import dev.palisade.client.FenceToken;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;

/**
 * Raises marks in MariaDB and MySQL, where the standard statements do not work: a driver may count
 * only the rows that an update changed, and an update of a missing row locks the gap around it, so
 * that the first tokens of two fences deadlock.
 */
final class MySqlMarks {
  /** MariaDB's serialization failure with {@code innodb_snapshot_isolation}; not SQLSTATE 40001. */
  private static final int RECORD_HAS_CHANGED = 1020;

  private MySqlMarks() {}

  /** Locks the row, raises it unless it is higher, and returns it. */
  static Mark raise(Connection connection, String table, FenceToken token) throws SQLException {
    requireTransactions(connection, table);
    try (PreparedStatement upsert =
        connection.prepareStatement(
            "INSERT INTO "
                + table
                + " (fence, token) VALUES (?, ?)"
                + " ON DUPLICATE KEY UPDATE token = GREATEST(token, ?)")) {
      upsert.setString(1, token.fence());
      upsert.setLong(2, token.token());
      upsert.setLong(3, token.token());
      upsert.executeUpdate();
      // A plain read could return a snapshot from before the next holder wrote.
      return Mark.readForUpdate(connection, table, token.fence())
          .filter(mark -> mark.token() >= token.token())
          .orElseThrow(() -> notStored(table, token));
    } catch (SQLException failure) {
      if (failure.getErrorCode() == RECORD_HAS_CHANGED) {
        throw new SQLTransactionRollbackException(
            failure.getMessage(), JdbcGuard.SERIALIZATION_FAILURE, RECORD_HAS_CHANGED, failure);
      }
      throw failure;
    }
  }

  /** Outside strict mode, the server cuts a value to fit its column and only warns. */
  private static SQLException notStored(String table, FenceToken token) {
    return new SQLException(
        ("table %s cannot store token %d of fence '%s' unchanged; roll back, and use a name of at"
                + " most 256 bytes and a table from createTable")
            .formatted(table, token.token(), token.fence()),
        "22000");
  }

  /** An engine such as MyISAM locks no rows, so a stale holder could commit after the next one. */
  static void requireTransactions(Connection connection, String table) throws SQLException {
    int dot = table.indexOf('.');
    String schema = dot < 0 ? "DATABASE()" : "'" + table.substring(0, dot) + "'";
    try (PreparedStatement select =
        connection.prepareStatement(
            "SELECT engine FROM information_schema.tables WHERE table_schema = "
                + schema
                + " AND table_name = ? AND engine NOT IN"
                + " (SELECT engine FROM information_schema.engines WHERE transactions = 'YES')")) {
      select.setString(1, table.substring(dot + 1));
      try (ResultSet unsafe = select.executeQuery()) {
        if (unsafe.next()) {
          throw new IllegalStateException(
              ("table %s uses the engine %s, which has no transactions, so it cannot keep a stale"
                      + " holder out; run ALTER TABLE %s ENGINE=InnoDB")
                  .formatted(table, unsafe.getString(1), table));
        }
      }
    }
  }
}
