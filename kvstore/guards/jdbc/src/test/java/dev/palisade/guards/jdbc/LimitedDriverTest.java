package dev.palisade.guards.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.client.FenceToken;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** On H2, behind a connection that fails as the drivers of other databases do. */
final class LimitedDriverTest {
  private final JdbcGuard guard = new JdbcGuard();

  private interface Fault {
    void before(String method, String arguments) throws SQLException;
  }

  private Connection connect(String options, Fault fault) throws SQLException {
    Connection real = DriverManager.getConnection("jdbc:h2:mem:" + options);
    guard.createTable(real);
    real.setAutoCommit(false);
    return (Connection)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Connection.class},
            (proxy, method, arguments) -> {
              fault.before(
                  method.getName(), arguments == null ? "" : List.of(arguments).toString());
              try {
                return method.invoke(real, arguments);
              } catch (InvocationTargetException failure) {
                throw failure.getCause();
              }
            });
  }

  @Test
  void theCheckNeedsNothingThatSqlServerOrOracleLacks() throws SQLException {
    Fault lacks =
        (method, arguments) -> {
          if (method.equals("releaseSavepoint") || arguments.contains("FOR UPDATE")) {
            throw new SQLFeatureNotSupportedException(method + arguments);
          }
        };
    try (Connection connection = connect("", lacks)) {
      guard.check(connection, new FenceToken("report", 9));
      connection.commit();
      assertThatThrownBy(() -> guard.check(connection, new FenceToken("report", 7)))
          .isInstanceOf(StaleTokenException.class);
    }
  }

  @Test
  void aDeadlockThatTakesTheSavepointWithItIsReportedAsADeadlock() throws SQLException {
    SQLException deadlock = new SQLException("deadlock", "40001");
    Fault deadlocks =
        (method, arguments) -> {
          if (arguments.contains("INSERT")) {
            throw deadlock;
          }
          if (method.equals("rollback")) {
            throw new SQLException("no such savepoint", "42000");
          }
        };
    try (Connection connection = connect("", deadlocks)) {
      assertThatThrownBy(() -> guard.check(connection, new FenceToken("report", 9)))
          .isSameAs(deadlock);
    }
  }

  @Test
  void namesAreComparedExactlyInADatabaseThatIgnoresCase() throws SQLException {
    try (Connection connection = connect(";IGNORECASE=TRUE", (method, arguments) -> {})) {
      guard.check(connection, new FenceToken("aB", 20));
      guard.check(connection, new FenceToken("Ab", 10));
      assertThat(guard.highestToken(connection, "Ab")).isEqualTo(10);
    }
  }
}
