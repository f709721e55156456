package dev.palisade.system.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Run;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.guards.jdbc.PostgresServer;
import dev.palisade.harness.client.Client;
import dev.palisade.harness.client.Completion;
import dev.palisade.harness.client.Operation;
import dev.palisade.harness.generator.Generator;
import dev.palisade.harness.generator.Generators;
import dev.palisade.harness.interpret.Interpreter;
import dev.palisade.harness.interpret.Recorder;
import dev.palisade.harness.workload.Workloads;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code palisade check} finds what each isolation level of a real PostgreSQL allows, and no more.
 */
@Tag("long")
@Timeout(600)
class PostgresIsolationIT {
  private static final int WORKERS = 12;
  private static final int TRANSACTIONS = 3_000;

  /** PostgreSQL has had rare anomalies of its own. Only the history shows who is wrong. */
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder = Path.of("");

  @TempDir private Path database = Path.of("");

  @Test
  void serializableHasNoAnomaly() throws Exception {
    record(Connection.TRANSACTION_SERIALIZABLE);

    assertValid("serializable");
  }

  @Test
  void repeatableReadIsSnapshotIsolationWithWriteSkew() throws Exception {
    record(Connection.TRANSACTION_REPEATABLE_READ);

    assertViolation("serializable", "write skew (G2-item)");
    assertValid("snapshot-isolation");
  }

  @Test
  void readCommittedHasReadSkew() throws Exception {
    record(Connection.TRANSACTION_READ_COMMITTED);

    assertViolation("snapshot-isolation", "read skew (G-single)");
    assertValid("read-committed");
  }

  private void assertValid(String level) {
    Run check = Run.in(folder).palisade("check", "--check", level, "history.jsonl");

    assertThat(check.out())
        .as("%s; the history is in %s", check.err(), folder)
        .contains("\tvalid\t" + level + "\t" + TRANSACTIONS);
  }

  private void assertViolation(String level, String anomaly) {
    Run check =
        Run.in(folder).palisade("check", "--check", level, "--report=page", "history.jsonl");

    assertThat(check.exitCode()).isEqualTo(ExitCode.VIOLATION);
    assertThat(check.err()).contains(anomaly + ": T");
    assertThat(folder.resolve("page")).content().contains("<h2>" + anomaly);
  }

  private void record(int isolation) throws Exception {
    Generator load = Workloads.named("list-append").getFirst().load(1);
    try (PostgresServer server = PostgresServer.start(database);
        Connection owner = DriverManager.getConnection(server.url());
        Statement statement = owner.createStatement();
        Recorder recorder = new Recorder(folder.resolve("history.jsonl"));
        Interpreter workers =
            new Interpreter(
                _ -> Lists.open(server, isolation), WORKERS, System.nanoTime(), recorder)) {
      statement.execute("CREATE TABLE lists (id bigint PRIMARY KEY, elements bigint[])");
      statement.execute("INSERT INTO lists SELECT generate_series(0, 200), '{}'");
      statement.execute("ALTER DATABASE postgres SET deadlock_timeout = '5ms'");
      workers.run(Generators.limit(TRANSACTIONS, load), () -> false);
    }
  }

  private record Lists(Connection connection) implements Client {
    static Lists open(PostgresServer server, int isolation) throws SQLException {
      Connection connection = DriverManager.getConnection(server.url());
      connection.setAutoCommit(false);
      connection.setTransactionIsolation(isolation);
      return new Lists(connection);
    }

    @Override
    public Completion invoke(Operation operation) throws SQLException {
      try {
        List<List<?>> answered = new ArrayList<>();
        for (Object step : operation.list()) {
          answered.add(run((List<?>) step));
        }
        connection.commit();
        return Completion.ok(answered);
      } catch (SQLException e) {
        if (!e.getSQLState().startsWith("40")) { // A conflict or a deadlock.
          throw e;
        }
        connection.rollback();
        return Completion.fail(operation.value(), e.getSQLState());
      }
    }

    /** A read takes a moment, so that transactions overlap on any machine. */
    private List<?> run(List<?> step) throws SQLException {
      if (step.getFirst().equals("append")) {
        try (PreparedStatement append =
            connection.prepareStatement("UPDATE lists SET elements = elements || ? WHERE id = ?")) {
          append.setObject(1, step.getLast());
          append.setObject(2, step.get(1));
          append.executeUpdate();
          return step;
        }
      }
      try (PreparedStatement read =
          connection.prepareStatement("SELECT elements, pg_sleep(0.002) FROM lists WHERE id = ?")) {
        read.setObject(1, step.get(1));
        ResultSet row = read.executeQuery();
        row.next();
        return List.of("r", step.get(1), List.of((Long[]) row.getArray(1).getArray()));
      }
    }

    @Override
    public void close() {
      try {
        connection.close();
      } catch (SQLException e) {
        throw new IllegalStateException(e);
      }
    }
  }
}
