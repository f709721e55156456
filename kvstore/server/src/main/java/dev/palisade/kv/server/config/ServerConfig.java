package dev.palisade.kv.server.config;

import dev.palisade.kv.audit.AuditLog;
import dev.palisade.kv.edge.EdgeSettings;
import dev.palisade.kv.edge.audit.AuditedAction;
import dev.palisade.kv.rocks.DataFolder;
import dev.palisade.kv.server.config.GivenSettings.Given;
import dev.palisade.kv.server.memory.Budget;
import dev.palisade.kv.server.memory.MemoryPlan;
import dev.palisade.kv.server.memory.ProcessMemory;
import dev.palisade.kv.trace.Collector;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.CoreConfig.Timeouts;
import dev.palisade.raft.jobs.Jobs;
import dev.palisade.raft.replica.bootstrap.Identity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a server, checked. {@link ConfigKey} says what each is.
 *
 * @param listen where this node listens; its addresses among the members are where others reach it
 * @param backup null for no continuous backup
 * @param shown all settings as lines {@code key=value}, without secrets
 * @param warnings about settings that are accepted, but may not say what their author means
 */
public record ServerConfig(
    ClusterSettings cluster,
    StorageSettings storage,
    Listen listen,
    SecurityConfig security,
    EtcdSettings etcd,
    Timeouts timeouts,
    FailureSettings failures,
    MemoryPlan memory,
    EdgeSettings edge,
    @Nullable BackupSettings backup,
    Traces traces,
    Logs logs,
    String shown,
    List<String> warnings) {
  /** The source of a value that {@code palisade etcd} sets without being asked. */
  public static final String DEFAULTS_OF_ETCD = "the defaults of 'palisade etcd'";

  /**
   * The addresses of this machine on which a node listens.
   *
   * @param clients for the native API; null if the etcd port serves it
   * @param admin for metrics and health checks, with port 0 for a free one; null for none
   * @param etcd for etcd's API; null for none
   * @param metrics for metrics and etcd's health checks alone
   */
  public record Listen(
      List<InetSocketAddress> peers,
      @Nullable InetSocketAddress clients,
      @Nullable InetSocketAddress admin,
      @Nullable Etcd etcd,
      List<PortUrl> metrics) {
    public boolean hasMetricsBesideNativeApi() {
      return clients == null && etcd != null && etcd.hasAllPages();
    }

    /** Those of all ports. */
    public List<SocketAddress> sockets() {
      List<SocketAddress> all = new ArrayList<>(peers);
      Stream.of(clients, admin).flatMap(Stream::ofNullable).forEach(all::add);
      Stream.of(etcdUrls(), metrics).flatMap(List::stream).map(PortUrl::socket).forEach(all::add);
      return all;
    }

    /** Where the etcd port listens; empty if there is none. */
    public List<PortUrl> etcdUrls() {
      return etcd == null ? List.of() : etcd.listen();
    }
  }

  /**
   * The port for etcd's API. Neither list is empty.
   *
   * @param advertised where clients reach it
   * @param hasAllPages see {@link ConfigKey#ETCD_PAGES}
   * @param awaitsFirstLeader see {@link ConfigKey#AWAIT_FIRST_LEADER}
   */
  public record Etcd(
      List<PortUrl> listen,
      List<PortUrl> advertised,
      boolean hasAllPages,
      boolean awaitsFirstLeader) {
    /** The URLs of each socket: one, or one for each scheme. */
    public Collection<List<PortUrl>> bySocket() {
      return listen.stream()
          .collect(Collectors.groupingBy(PortUrl::socket, LinkedHashMap::new, Collectors.toList()))
          .values();
    }
  }

  /**
   * What the audit log records.
   *
   * @param most the last kind of actions in the order of the kinds
   * @param hashesKeys whether keys and names appear as their SHA-256 only
   */
  public record Audit(AuditedAction.Kind most, boolean hashesKeys) {
    static Audit read(GivenSettings given) {
      AuditedAction.Kind most =
          switch (given.word(ConfigKey.AUDIT)) {
            case "all" -> AuditedAction.Kind.READ;
            case "writes" -> AuditedAction.Kind.WRITE;
            default -> AuditedAction.Kind.ADMINISTRATION;
          };
      return new Audit(most, given.isTrue(ConfigKey.AUDIT_HASH_KEYS));
    }

    /** Opens the log of a node with this folder for data. */
    public AuditLog open(Jobs jobs, Path data) {
      return new AuditLog(jobs, data.resolve("audit"), most, hashesKeys);
    }
  }

  /**
   * Where to send traces.
   *
   * @param collector null for none
   * @param percent how many calls to trace, of those whose client does not say whether it traces
   *     them
   */
  public record Traces(@Nullable Collector collector, double percent) {
    static Traces read(GivenSettings given) {
      long percent = given.number(ConfigKey.TRACE_PERCENT);
      if (given.get(ConfigKey.TRACE_TO).value().isBlank()) {
        return new Traces(null, percent);
      }
      Collector collector = given.parsed(ConfigKey.TRACE_TO, Collector::at);
      return new Traces(given.parsed(ConfigKey.TRACE_HEADERS, collector::with), percent);
    }
  }

  /** How to log. */
  public record Logs(Format format, String level) {
    /** Text for people or JSON for programs. */
    public enum Format {
      TEXT,
      JSON
    }

    static Logs read(GivenSettings given) {
      return new Logs(
          given.constant(ConfigKey.LOG_FORMAT, Format.class), given.word(ConfigKey.LOG_LEVEL));
    }
  }

  /**
   * Collects the settings. Flags override the environment, the environment overrides the file, and
   * the file overrides the defaults.
   *
   * @param flags by {@link ConfigKey#key}
   * @param environment of the process
   * @param file of lines {@code key=value}
   * @throws IllegalArgumentException naming the setting, its source, its value, and what is allowed
   * @throws IOException if the file cannot be read
   */
  public static ServerConfig load(
      Map<String, String> flags, Map<String, String> environment, Optional<Path> file)
      throws IOException {
    return load(flags, environment, file, ProcessMemory.STANDARD);
  }

  /** The same for a process with this memory, which the defaults of some limits follow. */
  public static ServerConfig load(
      Map<String, String> flags,
      Map<String, String> environment,
      Optional<Path> file,
      ProcessMemory process)
      throws IOException {
    return load(flags, name -> "flag --" + name, environment, file, process);
  }

  /**
   * The same for flags that the user wrote in another form.
   *
   * @param sourceOfFlag by the name of a setting, where an error says that its value came from
   */
  public static ServerConfig load(
      Map<String, String> flags,
      UnaryOperator<String> sourceOfFlag,
      Map<String, String> environment,
      Optional<Path> file,
      ProcessMemory process)
      throws IOException {
    Map<ConfigKey, Given> given = new EnumMap<>(ConfigKey.class);
    for (ConfigKey key : ConfigKey.values()) {
      if (key.standard() != null) {
        given.put(key, new Given(key.standard(), "the default"));
      }
    }
    if (file.isPresent()) {
      readFile(file.get(), given);
    }
    for (ConfigKey key : ConfigKey.values()) {
      String value = environment.get(key.environmentName());
      if (value != null) {
        given.put(key, new Given(value, "environment variable " + key.environmentName()));
      }
    }
    flags.forEach(
        (name, value) ->
            given.put(keyOf(name, "flag --"), new Given(value, sourceOfFlag.apply(name))));
    List<String> warnings = warningsOf(given);
    given.replaceAll(GivenPaths.of(environment)::resolve);
    given.putAll(new MemberNames(new GivenSettings(given)).placeholders());
    return read(new GivenSettings(given), process, warnings);
  }

  /** These settings for a node whose bootstrap has ended. */
  public ServerConfig with(Identity found) {
    return new ServerConfig(
        cluster.with(found),
        storage,
        listen,
        security,
        etcd,
        timeouts,
        failures,
        memory,
        edge,
        backup,
        traces,
        logs,
        shown,
        warnings);
  }

  public NodeId self() {
    return cluster.self();
  }

  public long clusterId() {
    return cluster.id();
  }

  public MemberEndpoints own() {
    return cluster.own();
  }

  public Path data() {
    return storage.data();
  }

  public DataFolder folder() {
    return new DataFolder(data());
  }

  /** Whether the native API has TLS at this node's address among the members, and so at theirs. */
  public boolean isNativeApiEncrypted() {
    Etcd port = listen.etcd();
    InetSocketAddress own = own().clients();
    List<PortUrl> urls = port == null || listen.clients() != null ? List.of() : port.advertised();
    return urls.stream()
        .filter(url -> !url.isUnix() && url.address().getPort() == own.getPort())
        .min(Comparator.comparing(url -> !url.address().equals(own)))
        .map(PortUrl::hasTls)
        .orElse(security.clientTls().isPresent());
  }

  private static ServerConfig read(
      GivenSettings given, ProcessMemory process, List<String> warnings) {
    ClusterSettings cluster = ClusterSettings.read(given);
    MemoryPlan memory = MemoryPlan.of(process, given.chosenBudgets());
    SecurityConfig security = new GivenSecurity(given).config(Audit.read(given));
    return new ServerConfig(
        cluster,
        StorageSettings.read(given, memory),
        new ListenSettings(given, cluster.own(), security.hasClientTls()).read(),
        security,
        EtcdSettings.read(given),
        timeoutsOf(given),
        FailureSettings.read(given),
        memory,
        edgeOf(given, memory),
        BackupSettings.read(given),
        Traces.read(given),
        Logs.read(given),
        ShownSettings.of(key -> given.inForce(key, memory)),
        warnings);
  }

  private static Timeouts timeoutsOf(GivenSettings given) {
    long election = given.number(ConfigKey.ELECTION_TIMEOUT_MILLIS);
    long heartbeat = given.number(ConfigKey.HEARTBEAT_MILLIS);
    given.requireWithin(ConfigKey.HEARTBEAT_MILLIS, heartbeat, 1, election - 1);
    return new Timeouts(
        election * 1_000_000,
        heartbeat * 1_000_000,
        given.number(ConfigKey.DISK_DEADLINE_MILLIS) * 1_000_000,
        given.number(ConfigKey.PACE_MILLIS) * 1_000_000,
        given.number(ConfigKey.MAX_ELECTION_TIMEOUT_MILLIS) * 1_000_000);
  }

  private static EdgeSettings edgeOf(GivenSettings given, MemoryPlan memory) {
    return new EdgeSettings(
        new EdgeSettings.Most(
            memory.get(Budget.IN_FLIGHT_OPERATIONS), memory.get(Budget.IN_FLIGHT_BYTES)),
        new EdgeSettings.Most(memory.get(Budget.WAITING_CALLS), memory.get(Budget.WAITING_BYTES)),
        memory.get(Budget.ANSWER_BYTES),
        given.number(ConfigKey.MAX_CLOCK_OFFSET_MILLIS),
        given.number(ConfigKey.KEEP_REVISIONS),
        keepSecondsOf(given),
        given.isTrue(ConfigKey.KEEP_SUM),
        memory.clientLimits());
  }

  /** An explicit keep-revisions is a bound, so the default time does not apply then. */
  private static long keepSecondsOf(GivenSettings given) {
    if (!given.get(ConfigKey.KEEP_SECONDS).value().isBlank()) {
      return given.number(ConfigKey.KEEP_SECONDS);
    }
    return given.isDefault(ConfigKey.KEEP_REVISIONS) ? EdgeSettings.DEFAULT_KEEP_SECONDS : 0;
  }

  private static List<String> warningsOf(Map<ConfigKey, Given> given) {
    List<String> all = new ArrayList<>();
    given.forEach(
        (key, value) -> {
          if (key == ConfigKey.DATA && value.value().isBlank()) {
            all.add(
                "data (%s) is empty, so the node keeps its data in the current folder; write the full path"
                    .formatted(value.source()));
          }
          if (key == ConfigKey.CIPHER_SUITES) {
            for (String weak : GivenSecurity.weakSuites(value.value())) {
              all.add(
                  "cipher-suites (%s) has %s, which is weak and is not used"
                      .formatted(value.source(), weak));
            }
          }
          for (String warning : value.warnings()) {
            all.add("%s (%s) %s".formatted(key.key(), value.source(), warning));
          }
        });
    return List.copyOf(all);
  }

  private static void readFile(Path file, Map<ConfigKey, Given> given) throws IOException {
    SettingsFile.read(file)
        .forEach((name, value) -> given.put(keyOf(name, value.source() + ": "), value));
  }

  private static ConfigKey keyOf(String name, String where) {
    ConfigKey key = ConfigKey.named(name);
    if (key == null) {
      throw new IllegalArgumentException(
          "%s%s is not a setting; did you mean '%s'?"
              .formatted(where, name, ConfigKey.nearest(name).key()));
    }
    return key;
  }
}
