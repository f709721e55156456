package dev.palisade.guards.jdbc;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A PostgreSQL server for tests, on the loopback interface, from Debian's package. */
public final class PostgresServer implements AutoCloseable {
  private static final Path INSTALLED = Path.of("/usr/lib/postgresql");

  private final Path programs;
  private final Path folder;
  private final int port;

  private PostgresServer(Path programs, Path folder, int port) {
    this.programs = programs;
    this.folder = folder;
    this.port = port;
  }

  /**
   * Starts a server with an empty database. Where the package is not installed, the test is
   * skipped.
   *
   * @param folder gets its files
   */
  public static PostgresServer start(Path folder) throws IOException, InterruptedException {
    Optional<Path> found = newestPrograms();
    assumeTrue(found.isPresent(), "no PostgreSQL below " + INSTALLED + ": install postgresql");
    PostgresServer server = new PostgresServer(found.get(), folder, freePort());
    server.start();
    return server;
  }

  static boolean isInstalled() throws IOException {
    return newestPrograms().isPresent();
  }

  private static int freePort() throws IOException {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return free.getLocalPort();
    }
  }

  private static Optional<Path> newestPrograms() throws IOException {
    if (!Files.isDirectory(INSTALLED)) {
      return Optional.empty();
    }
    try (Stream<Path> versions = Files.list(INSTALLED)) {
      return versions
          .map(version -> version.resolve("bin"))
          .filter(bin -> Files.isExecutable(bin.resolve("initdb")))
          .max(Path::compareTo);
    }
  }

  private void start() throws IOException, InterruptedException {
    if (isRoot()) {
      run("chown", "postgres", folder.toString());
    }
    String data = folder.resolve("data").toString();
    runAsServer("initdb", "--no-sync", "-A", "trust", "-U", "guard", "-D", data);
    String log = folder.resolve("log").toString();
    String options = "-F -h 127.0.0.1 -p " + port + " -k " + folder;
    runAsServer("pg_ctl", "start", "-w", "-D", data, "-l", log, "-o", options);
  }

  /** Where JDBC finds its database. */
  public String url() {
    return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=guard";
  }

  @Override
  public void close() throws IOException, InterruptedException {
    runAsServer("pg_ctl", "stop", "-m", "immediate", "-D", folder.resolve("data").toString());
  }

  /** The server refuses to run as root. */
  private static boolean isRoot() {
    return System.getProperty("user.name").equals("root");
  }

  private void runAsServer(String program, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    if (isRoot()) {
      command.addAll(List.of("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"));
    }
    command.add(programs.resolve(program).toString());
    command.addAll(List.of(arguments));
    run(command.toArray(String[]::new));
  }

  private void run(String... command) throws IOException, InterruptedException {
    Path output = Files.createTempFile("palisade-guard", ".log");
    Process process =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    boolean ended = process.waitFor(60, TimeUnit.SECONDS);
    String said = Files.readString(output);
    Files.delete(output);
    if (!ended || process.exitValue() != 0) {
      process.destroyForcibly();
      throw new IllegalStateException(String.join(" ", command) + " failed: " + said);
    }
  }
}
