package dev.palisade.cli.local;

import dev.palisade.internal.processes.JavaProgram;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The server, and other programs, as processes with the same Java and jars as this one. The server
 * gets only the product; other programs also get the tools.
 */
public final class ServerProgram {
  private static final String SERVER_OPTIONS = "server.options";
  private static final String LOAD_OPTIONS = "bench.options";
  private static final String FURTHER = "PALISADE_JVM";

  /** Ctrl-C reaches the shell too, which must survive it to kill its program. */
  private static final String TIE =
      "trap '' INT HUP; \"$@\" </dev/null & program=$!; cat >/dev/null;"
          + " kill -9 $program 2>/dev/null; wait";

  private ServerProgram() {}

  /** The command line of {@code palisade server}, without its settings, with 640 MiB. */
  public static List<String> command() throws IOException {
    return command(
        SERVER_OPTIONS, fromHome(ServerProgram::product), "dev.palisade.cli.Palisade", "server");
  }

  /** The same with {@code PALISADE_MEMORY}, or with the share of one of so many nodes. */
  public static List<String> command(int nodes) throws IOException {
    return command(ServerMemory.flags(nodes, System.getenv(), ""));
  }

  /** The same with these options of the JVM, after the standard ones and before the user's own. */
  public static List<String> command(List<String> options) throws IOException {
    List<String> command = command();
    command.addAll(1 + jvmOptions(SERVER_OPTIONS).size(), options);
    return command;
  }

  /** The command line for a main class, with the JVM options of a node. */
  public static List<String> serving(Class<?> main) throws IOException {
    return command(SERVER_OPTIONS, fromHome(ServerProgram::productAndTools), main.getName());
  }

  /**
   * The command line for a main class that runs as short commands do, and records their classes in
   * this cache. The jar precedes this process's class path.
   */
  public static List<String> recording(Class<?> main, Path cache, Path firstJar)
      throws IOException {
    List<String> from =
        List.of(
            "-XX:AOTCacheOutput=" + cache,
            "-Xlog:aot=off",
            "-Xlog:cds=off",
            "-cp",
            firstJar + File.pathSeparator + System.getProperty("java.class.path", ""));
    return command("client.options", from, main.getName());
  }

  /** The command line for a main class, with the JVM options of a load generator. */
  public static List<String> loading(Class<?> main) throws IOException {
    return command(LOAD_OPTIONS, fromHome(ServerProgram::productAndTools), main.getName());
  }

  /**
   * A command whose program ends with the process that starts it, even if that process is killed or
   * the program is stopped: a shell waits for the end of its input, and then kills the program.
   */
  public static List<String> tied(List<String> program) {
    List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", TIE, "palisade"));
    command.addAll(program);
    return command;
  }

  /**
   * The same for a main class in another class path.
   *
   * @param options further ones of the JVM
   */
  public static List<String> loading(String classPath, List<String> options, String main)
      throws IOException {
    List<String> from = new ArrayList<>(options);
    from.addAll(List.of("-cp", classPath));
    return command(LOAD_OPTIONS, from, main);
  }

  private static List<String> command(String options, List<String> from, String... main)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(JavaProgram.java());
    command.addAll(jvmOptions(options));
    command.addAll(furtherJvmOptions());
    command.addAll(from);
    command.addAll(List.of(main));
    return command;
  }

  /**
   * Class path, warm-up and native library from the folder that the build has filled, which the
   * launcher names; without it the class path of this process.
   *
   * @param classPath makes the class path from the folder of the jars
   */
  private static List<String> fromHome(Function<Path, String> classPath) {
    String home = System.getProperty("palisade.home");
    if (home == null) {
      return List.of("-cp", System.getProperty("java.class.path", ""));
    }
    List<String> options = new ArrayList<>();
    options.add("-Djava.library.path=" + Path.of(home, "native"));
    Path warm = Path.of(home, "palisade.aot");
    if (Files.exists(warm)) {
      options.addAll(List.of("-XX:AOTCache=" + warm, "-Xlog:aot=off", "-Xlog:cds=off"));
    }
    options.addAll(List.of("-cp", classPath.apply(Path.of(home, "lib"))));
    return options;
  }

  /** One jar names all jars of the product. */
  private static String product(Path lib) {
    return lib.resolve("palisade-cli-server.jar").toString();
  }

  /** The product comes first: the warm-up cache is valid only for class paths that begin so. */
  private static String productAndTools(Path lib) {
    return product(lib) + File.pathSeparator + lib + "/tools/*";
  }

  /** JVM options for the launcher also apply to the nodes that it starts. */
  private static List<String> furtherJvmOptions() {
    String given = System.getenv().getOrDefault(FURTHER, "").strip();
    return given.isEmpty() ? List.of() : List.of(given.split("\\s+"));
  }

  private static List<String> jvmOptions(String file) throws IOException {
    String text = resource(file);
    if (file.equals(SERVER_OPTIONS) && Runtime.version().feature() < 27) {
      text += resource("compilers.options");
    }
    return text.lines().filter(line -> line.startsWith("-")).toList();
  }

  static String resource(String file) throws IOException {
    try (InputStream in = ServerProgram.class.getResourceAsStream(file)) {
      if (in == null) {
        throw new IOException(file + " is missing next to " + ServerProgram.class.getName());
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
