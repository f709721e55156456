package dev.palisade.guards.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** The kinds of databases, and how each creates a table that compares names exactly. */
enum Dialect {
  /** PostgreSQL, and every database that is not listed here. */
  STANDARD,
  H2,
  /** MariaDB and MySQL; a driver may report either name for either server. */
  MYSQL,
  SQL_SERVER,
  ORACLE;

  private static final int SQL_SERVER_NAME_IN_USE = 2714;
  private static final int ORACLE_NAME_IN_USE = 955;

  static Dialect of(Connection connection) throws SQLException {
    return switch (connection.getMetaData().getDatabaseProductName()) {
      case "H2" -> H2;
      case "MariaDB", "MySQL" -> MYSQL;
      case "Microsoft SQL Server" -> SQL_SERVER;
      case "Oracle" -> ORACLE;
      default -> STANDARD;
    };
  }

  /** Creates the guard's table unless it exists. */
  void createTable(Connection connection, String table) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(definition(statement).formatted(table));
    } catch (SQLException failure) {
      // These two have no IF NOT EXISTS.
      boolean exists =
          (this == SQL_SERVER && failure.getErrorCode() == SQL_SERVER_NAME_IN_USE)
              || (this == ORACLE && failure.getErrorCode() == ORACLE_NAME_IN_USE);
      if (!exists) {
        throw failure;
      }
    }
  }

  private String definition(Statement statement) throws SQLException {
    return switch (this) {
      case STANDARD ->
          "CREATE TABLE IF NOT EXISTS %s (fence VARCHAR(256) PRIMARY KEY, token BIGINT NOT NULL)";
      case H2 ->
          "CREATE TABLE IF NOT EXISTS %s"
              + " (fence VARCHAR_CASESENSITIVE(256) PRIMARY KEY, token BIGINT NOT NULL)";
      case MYSQL ->
          "CREATE TABLE IF NOT EXISTS %s (fence VARCHAR(256) CHARACTER SET utf8mb4 COLLATE "
              + exactCollation(statement)
              + " PRIMARY KEY, token BIGINT NOT NULL) ENGINE=InnoDB";
      case SQL_SERVER ->
          "CREATE TABLE %s (fence NVARCHAR(256) COLLATE Latin1_General_100_BIN2 PRIMARY KEY,"
              + " token BIGINT NOT NULL)";
      case ORACLE ->
          "CREATE TABLE %s (fence VARCHAR2(256 CHAR) PRIMARY KEY, token NUMBER(19) NOT NULL)";
    };
  }

  /**
   * The plain binary collation ignores trailing spaces; MariaDB and MySQL each have a better one.
   */
  private static String exactCollation(Statement statement) throws SQLException {
    try (ResultSet found =
        statement.executeQuery(
            "SELECT collation_name FROM information_schema.collations"
                + " WHERE collation_name IN ('utf8mb4_nopad_bin', 'utf8mb4_0900_bin')")) {
      return found.next() ? found.getString(1) : "utf8mb4_bin";
    }
  }
}
