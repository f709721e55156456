package dev.palisade.compatibility.programs;

import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.base.LogEvent;
import dev.palisade.cli.base.Logging;
import dev.palisade.cli.local.TemporaryCluster;
import dev.palisade.cli.nodes.LocalClusterStart;
import dev.palisade.client.PalisadeClient;
import dev.palisade.kv.server.config.ConfigKey;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes all {@link Facts} about a built checkout, one file for each subject. It runs in a process
 * with the libraries of that checkout, so the same code describes a release and today's build.
 */
public final class Description {
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  private Description() {}

  /**
   * Describes the checkout in a process of its own.
   *
   * @param scratch an empty folder
   */
  static void write(Checkout checkout, Path into, Path scratch)
      throws IOException, InterruptedException {
    String classPath =
        String.join(
            File.pathSeparator,
            checkout.home().resolve("lib") + File.separator + "*",
            checkout.jar("palisade-client-micrometer").toString(),
            checkout.jar("palisade-spring-boot-starter").toString(),
            springJars(),
            locationOf(Description.class).toString());
    Path log = scratch.resolve("description.log");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED",
                "-Dpalisade.home=" + checkout.home(),
                "-Djava.library.path=" + checkout.home().resolve("native"),
                "-cp",
                classPath,
                Description.class.getName(),
                checkout.root().toString(),
                Files.createDirectories(into).toString(),
                scratch.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      if (!process.waitFor(PATIENCE) || process.exitValue() != 0) {
        throw new IOException("cannot describe " + checkout.root() + ":\n" + Files.readString(log));
      }
    } finally {
      process.destroy();
    }
    ChartFacts.values(checkout).write(into.resolve(ChartFacts.VALUES));
  }

  /** Spring binds the starter's properties, and is not among the libraries of the command. */
  private static String springJars() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(jar -> new File(jar).getName().matches("(spring|commons-logging)-.*"))
        .collect(Collectors.joining(File.pathSeparator));
  }

  /** The jar or folder that a class was loaded from. */
  static Path locationOf(Class<?> type) throws IOException {
    try {
      return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IOException("cannot find the file of " + type, e);
    }
  }

  /** The process that {@link #write} starts. Arguments: CHECKOUT OUTPUT_FOLDER SCRATCH_FOLDER. */
  public static void main(String[] args) throws Exception {
    Locale.setDefault(Locale.ROOT);
    Logging.silence();
    Checkout checkout = new Checkout(Path.of(args[0]));
    Path into = Path.of(args[1]);
    try (TemporaryCluster temporary = TemporaryCluster.create(1)) {
      LocalClusterStart.startAll(temporary.cluster());
      describeCode(checkout, into);
      DefaultFacts.of(checkout, Path.of(args[2])).write(into.resolve(DefaultFacts.FILE));
      LocalClusterStart.awaitLeader(temporary.cluster(), PATIENCE);
      List<String> endpoints = temporary.cluster().file().clientEndpoints();
      OutputFacts.of(temporary.cluster().folder(), Path.of(args[2]))
          .write(into.resolve("json.txt"));
      MetricFacts.ofClient(endpoints).write(into.resolve("client-metrics.txt"));
      RouteFacts.of(adminEndpoint(endpoints.getFirst())).write(into.resolve("routes.txt"));
      RouteFacts.ofEtcd(temporary.cluster().file().etcdEndpoints().getFirst())
          .write(into.resolve("etcd-routes.txt"));
    }
  }

  private static void describeCode(Checkout checkout, Path into)
      throws IOException, ReflectiveOperationException {
    ProtoFacts.ofJar(checkout.jar("palisade-proto")).write(into.resolve("proto.txt"));
    ProtoFacts.ofJar(checkout.jar("palisade-proto-etcd")).write(into.resolve("etcd-proto.txt"));
    CommandFacts.of(CommandFacts.palisade()).write(into.resolve("commands.txt"));
    NameFacts.exitCodes(ExitCode.class).write(into.resolve("exit-codes.txt"));
    NameFacts.events(LogEvent.all()).write(into.resolve("events.txt"));
    NameFacts.settings(List.of(ConfigKey.values())).write(into.resolve("settings.txt"));
    NameFacts.springProperties(checkout.jar("palisade-spring-boot-starter"))
        .write(into.resolve("spring-properties.txt"));
    MetricFacts.ofServer(Files.readString(checkout.root().resolve("docs/reference/metrics.md")))
        .write(into.resolve("metrics.txt"));
  }

  private static String adminEndpoint(String node) {
    try (PalisadeClient client =
        PalisadeClient.builder().endpoints(node).timeout(PATIENCE).build()) {
      return client.status(node).adminEndpoint().orElseThrow();
    }
  }
}
