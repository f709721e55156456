import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.client.FenceToken;
import dev.palisade.guards.jdbc.JdbcGuard;
import dev.palisade.guards.jdbc.StaleTokenException;
import java.sql.Connection;
import java.sql.DriverManager;

/** Guards an SQL database whose table an earlier run has created. */
public class ExistingTable {
  public static void anExistingTableKeepsAStaleHolderOut() throws Exception {
    JdbcGuard guard = new JdbcGuard();
    try (Connection database = DriverManager.getConnection("jdbc:h2:mem:")) {
      database
          .createStatement()
          .execute(
              "CREATE TABLE palisade_fence (fence VARCHAR(256) PRIMARY KEY, token BIGINT NOT NULL)");
      database.createStatement().execute("INSERT INTO palisade_fence VALUES ('report', 9)");
      guard.createTable(database);
      database.setAutoCommit(false);
      assertThatThrownBy(() -> guard.check(database, new FenceToken("report", 5)))
          .isInstanceOf(StaleTokenException.class);
      database.rollback();
      guard.check(database, new FenceToken("report", 9));
      guard.check(database, new FenceToken("report", 10));
      database.commit();
      assertThat(guard.highestToken(database, "report")).isEqualTo(10);
    }
  }
}
