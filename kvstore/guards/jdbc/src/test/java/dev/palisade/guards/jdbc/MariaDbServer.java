package dev.palisade.guards.jdbc;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A MariaDB server for tests, on the loopback interface. */
final class MariaDbServer implements AutoCloseable {
  private final Process process;
  private final int port;

  private MariaDbServer(Process process, int port) {
    this.process = process;
    this.port = port;
  }

  /** Starts a server with an empty database. Where none is installed, the test is skipped. */
  static MariaDbServer start(Path folder) throws IOException, InterruptedException {
    assumeTrue(isInstalled(), "MariaDB is not installed");
    Path program = find("mariadbd").orElseThrow();
    Path log = folder.resolve("log");
    Process install = launch(find("mariadb-install-db").orElseThrow(), folder, "--skip-test-db");
    if (!install.waitFor(120, TimeUnit.SECONDS) || install.exitValue() != 0) {
      install.destroyForcibly();
      throw new IllegalStateException("mariadb-install-db failed: " + Files.readString(log));
    }
    Files.createDirectory(folder.resolve("data").resolve("guard"));
    int port = freePort();
    Process process =
        launch(
            program,
            folder,
            "--bind-address=127.0.0.1",
            "--port=" + port,
            "--socket=" + folder.resolve("socket"),
            "--skip-grant-tables",
            "--character-set-server=utf8mb4");
    MariaDbServer server = new MariaDbServer(process, port);
    try {
      await("MariaDB answers")
          .atMost(Duration.ofSeconds(120))
          .failFast(() -> !process.isAlive())
          .ignoreExceptionsInstanceOf(SQLException.class)
          .until(server::answers);
    } catch (RuntimeException failure) {
      server.close();
      throw new IllegalStateException("MariaDB did not start: " + Files.readString(log), failure);
    }
    return server;
  }

  static boolean isInstalled() {
    return find("mariadbd").isPresent() && find("mariadb-install-db").isPresent();
  }

  private static Optional<Path> find(String program) {
    String folders = System.getenv("PATH") + File.pathSeparator + "/usr/sbin";
    return Stream.of(folders.split(File.pathSeparator))
        .map(folder -> Path.of(folder, program))
        .filter(Files::isExecutable)
        .findFirst();
  }

  private static Process launch(Path program, Path folder, String... flags) throws IOException {
    List<String> command = new ArrayList<>(List.of(program.toString(), "--no-defaults"));
    command.add("--datadir=" + folder.resolve("data"));
    // The server runs as root only if it is told to.
    command.add("--user=" + System.getProperty("user.name"));
    command.add("--innodb-log-file-size=4M");
    command.add("--innodb-flush-log-at-trx-commit=0");
    command.addAll(List.of(flags));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve("log").toFile())
        .start();
  }

  private static int freePort() throws IOException {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return free.getLocalPort();
    }
  }

  private boolean answers() throws SQLException {
    try (Connection connection = connect("mariadb", "")) {
      return connection.isValid(10);
    }
  }

  /**
   * @param driver {@code mariadb} or {@code mysql}
   * @param options of the URL, each with an ampersand before it
   */
  Connection connect(String driver, String options) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:" + driver + "://127.0.0.1:" + port + "/guard?user=guard" + options);
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
