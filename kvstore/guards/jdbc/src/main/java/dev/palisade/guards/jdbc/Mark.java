package dev.palisade.guards.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;

/**
 * A row of the guard's table.
 *
 * @param fence as it is stored; a table that ignores case finds it under other names too
 * @param token the highest one that has written
 */
record Mark(String fence, long token) {
  /** The row as this transaction sees it, which may be an old snapshot. */
  static Optional<Mark> read(Connection connection, String table, String fence)
      throws SQLException {
    return select(connection, "SELECT fence, token FROM " + table + " WHERE fence = ?", fence);
  }

  /** The row as it is now, locked until the transaction ends. SQL Server lacks this syntax. */
  static Optional<Mark> readForUpdate(Connection connection, String table, String fence)
      throws SQLException {
    return select(
        connection, "SELECT fence, token FROM " + table + " WHERE fence = ? FOR UPDATE", fence);
  }

  private static Optional<Mark> select(Connection connection, String query, String fence)
      throws SQLException {
    try (PreparedStatement select = connection.prepareStatement(query)) {
      select.setString(1, fence);
      try (ResultSet rows = select.executeQuery()) {
        return rows.next()
            ? Optional.of(new Mark(rows.getString(1), rows.getLong(2)))
            : Optional.empty();
      }
    }
  }
}
