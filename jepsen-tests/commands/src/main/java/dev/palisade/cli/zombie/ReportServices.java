package dev.palisade.cli.zombie;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.palisade.guards.jdbc.JdbcGuard;
import dev.palisade.guards.requests.FencedHttp;
import dev.palisade.guards.requests.TokenMarks;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.h2.tools.Server;

/**
 * An SQL database and a file service for the demo, in this process and on the loopback interface.
 * Both use the guards that ship with the client.
 */
final class ReportServices implements AutoCloseable {
  private static final String LOOPBACK = "127.0.0.1";

  /** Without it, the database would listen on all interfaces. */
  private static final String BIND_ADDRESS = "h2.bindAddress";

  private final Path folder;
  private final String databaseName;
  private final Connection database;
  private final Server databasePort;
  private final TokenMarks marks;
  private final HttpServer files;
  private final ExecutorService requests = Executors.newVirtualThreadPerTaskExecutor();

  /**
   * Starts both.
   *
   * @param folder gets the files and the marks of the file service
   * @param locks each protects one report
   */
  ReportServices(Path folder, List<String> locks) throws IOException, SQLException {
    this.folder = folder;
    System.setProperty(BIND_ADDRESS, LOOPBACK);
    databaseName = "mem:reports-" + ProcessHandle.current().pid() + "-" + System.nanoTime();
    database = DriverManager.getConnection("jdbc:h2:" + databaseName);
    try (Statement statement = database.createStatement()) {
      statement.execute("CREATE TABLE report (name VARCHAR(100) PRIMARY KEY, text VARCHAR(100))");
    }
    new JdbcGuard().createTable(database);
    databasePort = Server.createTcpServer("-tcpPort", "0").start();
    marks = new TokenMarks(folder.resolve("marks"));
    files = HttpServer.create(new InetSocketAddress(InetAddress.getByName(LOOPBACK), 0), 0);
    files.setExecutor(requests);
    for (String lock : locks) {
      FencedHttp fenced = new FencedHttp(lock, marks);
      files
          .createContext("/" + lock, exchange -> store(exchange, fenced, folder.resolve(lock)))
          .getFilters()
          .add(fenced);
    }
    files.start();
  }

  private static void store(HttpExchange exchange, FencedHttp fenced, Path file)
      throws IOException {
    // Reads the body first: a holder that is stopped while it sends must not block others.
    byte[] text = exchange.getRequestBody().readAllBytes();
    fenced.write(exchange, () -> Files.write(file, text));
  }

  String databaseUrl() {
    return "jdbc:h2:tcp://" + LOOPBACK + ":" + databasePort.getPort() + "/" + databaseName;
  }

  URI filesUri() {
    return URI.create("http://" + LOOPBACK + ":" + files.getAddress().getPort() + "/");
  }

  /** The report in the table. */
  String textInTable(String lock) throws SQLException {
    try (PreparedStatement select =
        database.prepareStatement("SELECT text FROM report WHERE name = ?")) {
      select.setString(1, lock);
      try (ResultSet rows = select.executeQuery()) {
        return rows.next() ? rows.getString(1) : "";
      }
    }
  }

  /** The report in the file. */
  String textInFile(String lock) throws IOException {
    return Files.readString(folder.resolve(lock));
  }

  /**
   * Ends the transactions of clients that do nothing, as {@code
   * idle_in_transaction_session_timeout} of PostgreSQL does: one that is stopped in the middle of a
   * transaction keeps its rows locked.
   */
  void endIdleTransactions() throws SQLException {
    try (Statement statement = database.createStatement()) {
      List<Integer> others = new ArrayList<>();
      try (ResultSet sessions =
          statement.executeQuery(
              "SELECT session_id FROM information_schema.sessions"
                  + " WHERE session_id <> SESSION_ID()")) {
        while (sessions.next()) {
          others.add(sessions.getInt(1));
        }
      }
      for (int session : others) {
        statement.execute("CALL ABORT_SESSION(" + session + ")");
      }
    }
  }

  @Override
  public void close() throws IOException, SQLException {
    files.stop(0);
    requests.shutdownNow();
    marks.close();
    databasePort.stop();
    database.close();
  }
}
