package dev.palisade.guards.jdbc;

import dev.palisade.client.FenceToken;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * Keeps a holder that lost its lock from writing to an SQL database.
 *
 * <pre>{@code
 * connection.setAutoCommit(false);
 * guard.check(connection, lock.token());        // first statement of the transaction
 * update.executeUpdate();                       // your own writes
 * connection.commit();
 * }</pre>
 *
 * <p>The guard keeps one row for each fence, with the highest token that it has seen. A transaction
 * raises that row to its own token, and is refused if the row is higher. The row stays locked until
 * the transaction ends. So a transaction with a higher token waits for an earlier one to end, and
 * no earlier token gets in after it: transactions are committed in the order of their tokens.
 *
 * <p>A holder that stops in the middle of a transaction keeps the row locked until the database
 * ends its session. So limit how long a transaction may be idle, in PostgreSQL with {@code
 * idle_in_transaction_session_timeout}.
 *
 * <p>Works with every isolation level. At REPEATABLE READ and above, a transaction can fail with
 * SQLSTATE 40001, a serialization failure, because another one ran at the same time. Roll it back
 * and repeat all of it, including the check. Safe for many threads.
 */
public final class JdbcGuard {
  /** The table that {@link #JdbcGuard()} uses. */
  public static final String TABLE = "palisade_fence";

  static final String SERIALIZATION_FAILURE = "40001";

  private final String table;

  /** A guard with its rows in {@link #TABLE}. */
  public JdbcGuard() {
    this(TABLE);
  }

  /**
   * A guard with its rows in a table of this name.
   *
   * @param table letters, digits and underscores, with a schema and a dot before it if needed
   */
  public JdbcGuard(String table) {
    if (!table.matches("([A-Za-z_][A-Za-z0-9_]*\\.)?[A-Za-z_][A-Za-z0-9_]*")) {
      throw new IllegalArgumentException(
          "invalid table name '" + table + "'; expected letters, digits and underscores");
    }
    this.table = table;
  }

  /**
   * Creates the table unless it exists. Needs a database user with that right; call it once, at
   * setup. The new table compares names exactly, whatever the database's default is. An existing
   * table stays as it is.
   *
   * @throws IllegalStateException if the table's storage engine has no transactions
   */
  public void createTable(Connection connection) throws SQLException {
    Dialect dialect = Dialect.of(connection);
    dialect.createTable(connection, table);
    if (dialect == Dialect.MYSQL) {
      MySqlMarks.requireTransactions(connection, table);
    }
  }

  /**
   * Refuses the transaction unless its token is at least as high as every one before it. Call it
   * before the first write of each transaction.
   *
   * @param connection in a transaction: without one, the row would protect nothing
   * @throws StaleTokenException if a higher token has written; roll back and stop
   * @throws SQLException with SQLSTATE 40001 if the database cannot tell, because another
   *     transaction of this fence was committed after this one began; roll back and repeat
   * @throws IllegalStateException if the table's storage engine has no transactions
   */
  public void check(Connection connection, FenceToken token) throws SQLException {
    if (connection.getAutoCommit()) {
      throw new IllegalStateException(
          "the connection commits each statement by itself, so the check would not cover your"
              + " writes; call setAutoCommit(false) first");
    }
    Mark mark =
        Dialect.of(connection) == Dialect.MYSQL
            ? MySqlMarks.raise(connection, table, token)
            : StandardMarks.raise(connection, table, token);
    if (mark.token() > token.token()) {
      throw new StaleTokenException(token, mark.token(), sharedRowNote(connection, token, mark));
    }
  }

  /** The highest token that has written; 0 if none has. */
  public long highestToken(Connection connection, String fence) throws SQLException {
    return Mark.read(connection, table, fence).map(Mark::token).orElse(0L);
  }

  /**
   * In a table that does not compare names exactly, the mark may be another fence's. It counts all
   * the same, since nothing tells who raised it, but the refusal says so. Empty for other tables.
   */
  private String sharedRowNote(Connection connection, FenceToken token, Mark mark)
      throws SQLException {
    String fence = token.fence();
    for (String name : List.of(fence, inOtherCase(fence), fence + " ")) {
      if (!name.equals(mark.fence())
          && Mark.read(connection, table, name).map(Mark::fence).orElse("").equals(mark.fence())) {
        return ("; the collation of table %s does not tell '%s' from '%s', so this token may be"
                + " another fence's; if you use such names, give the column 'fence' a binary"
                + " collation and each name its own row")
            .formatted(table, name, mark.fence());
      }
    }
    return "";
  }

  /** Changes only ASCII letters: the table's character set may lack the other case of the rest. */
  private static String inOtherCase(String name) {
    StringBuilder other = new StringBuilder();
    for (int i = 0; i < name.length(); i++) {
      char each = name.charAt(i);
      other.append(each < 0x80 && Character.isLetter(each) ? (char) (each ^ 0x20) : each);
    }
    return other.toString();
  }
}
