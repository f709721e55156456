package dev.palisade.kv.server.config;

import dev.palisade.kv.audit.AuditLog;
import dev.palisade.kv.edge.EdgeSettings;
import dev.palisade.kv.edge.audit.AuditedAction;
import dev.palisade.kv.server.config.GivenSettings.Given;
import dev.palisade.kv.server.memory.MemoryPlan;
import dev.palisade.kv.server.memory.ProcessMemory;
import dev.palisade.kv.trace.Collector;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.CoreConfig.Timeouts;
import dev.palisade.raft.log.WalOptions.WhenEmpty;
import dev.palisade.raft.replica.bootstrap.Charter;
import dev.palisade.raft.replica.bootstrap.Identity;
import dev.palisade.raft.replica.snapshot.SnapshotOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a server, checked. {@link ConfigKey} says what each is.
 *
 * @param members ascending by id, this node included
 * @param listen where this node listens; its addresses in {@code members} are where others reach it
 * @param joins whether this node is added to an existing cluster
 * @param compareEveryNanos the time between two comparisons of the members' states; {@link
 *     Long#MAX_VALUE} for never
 * @param maxStateBytes the size that the state may have on disk; 0 for no limit but the disk
 * @param backup null for no continuous backup
 * @param shown all settings as lines {@code key=value}, without secrets
 * @param warnings about settings that are accepted, but may not say what their author means
 * @param identity what a bootstrap has found; null if the settings give ids and members
 */
public record ServerConfig(
    NodeId self,
    long clusterId,
    Path data,
    List<MemberEndpoints> members,
    Listen listen,
    SecurityConfig security,
    int bcryptCost,
    boolean savesEtcdFiles,
    boolean joins,
    Timeouts timeouts,
    FailureSettings failures,
    MemoryPlan memory,
    EdgeSettings edge,
    long watchProgressMillis,
    int segmentBytes,
    WhenEmpty whenLogIsEmpty,
    SnapshotOptions snapshots,
    long compareEveryNanos,
    Traces traces,
    long maxStateBytes,
    @Nullable BackupSettings backup,
    Logs logs,
    String shown,
    List<String> warnings,
    @Nullable Identity identity) {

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
      boolean awaitsFirstLeader) {}

  /**
   * What the audit log records.
   *
   * @param most the last kind of actions in the order of the kinds
   * @param hashesKeys whether keys and names appear as their SHA-256 only
   */
  public record Audit(AuditedAction.Kind most, boolean hashesKeys) {
    /** Opens the log of a node with this folder for data. */
    public AuditLog open(Path data) {
      return new AuditLog(data.resolve("audit"), most, hashesKeys);
    }
  }

  /**
   * Where to send traces.
   *
   * @param collector null for none
   * @param percent how many calls to trace, of those whose client does not say whether it traces
   *     them
   */
  public record Traces(@Nullable Collector collector, double percent) {}

  /** How to log. */
  public record Logs(Format format, String level) {
    /** Text for people or JSON for programs. */
    public enum Format {
      TEXT,
      JSON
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
    return new GivenSettings(given).config(process, warnings);
  }

  /**
   * The membership in force until the log has another one; a node that joins is not a member of it.
   */
  public Membership initialMembership() {
    if (identity != null) {
      return identity.initial();
    }
    List<NodeId> voters =
        members.stream().map(MemberEndpoints::id).filter(id -> !joins || !id.equals(self)).toList();
    Map<NodeId, MemberAddress> addresses = new TreeMap<>();
    members.forEach(member -> addresses.put(member.id(), member.address()));
    return Membership.ofVoters(voters).withAddresses(addresses);
  }

  /** These settings for a node whose bootstrap has ended. */
  public ServerConfig with(Identity found) {
    return new ServerConfig(
        self,
        clusterId,
        data,
        members,
        listen,
        security,
        bcryptCost,
        savesEtcdFiles,
        joins,
        timeouts,
        failures,
        memory,
        edge,
        watchProgressMillis,
        segmentBytes,
        whenLogIsEmpty,
        snapshots,
        compareEveryNanos,
        traces,
        maxStateBytes,
        backup,
        logs,
        shown,
        warnings,
        found);
  }

  /** How the cluster began; null unless a bootstrap founded it. */
  public @Nullable Charter charter() {
    return identity == null ? null : identity.charter();
  }

  /** This node among the members. */
  public MemberEndpoints own() {
    return members.stream().filter(member -> member.id().equals(self)).findFirst().orElseThrow();
  }

  /** Whether the native API has TLS at this node's address among the members, and so at theirs. */
  public boolean isNativeApiEncrypted() {
    Etcd etcd = listen.etcd();
    InetSocketAddress own = own().clients();
    List<PortUrl> urls = etcd == null || listen.clients() != null ? List.of() : etcd.advertised();
    return urls.stream()
        .filter(url -> url.address().getPort() == own.getPort())
        .min(Comparator.comparing(url -> !url.address().equals(own)))
        .map(PortUrl::hasTls)
        .orElse(security.clientTls().isPresent());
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
