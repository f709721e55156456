import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.client.FenceToken;
import dev.palisade.guards.jdbc.JdbcGuard;
import dev.palisade.guards.jdbc.StaleTokenException;
import java.sql.Connection;
import java.sql.DriverManager;

/** Writes to an SQL database through the guard. */
public class Database {
  public static void namesThatDifferInCaseHaveTheirOwnTokens() throws Exception {
    JdbcGuard guard = new JdbcGuard();
    try (Connection database = DriverManager.getConnection("jdbc:h2:mem:;IGNORECASE=TRUE")) {
      guard.createTable(database);
      database.setAutoCommit(false);
      guard.check(database, new FenceToken("aB", 9));
      guard.check(database, new FenceToken("Ab", 5));
      assertThatThrownBy(() -> guard.check(database, new FenceToken("aB", 5)))
          .isInstanceOf(StaleTokenException.class);
    }
  }
}
