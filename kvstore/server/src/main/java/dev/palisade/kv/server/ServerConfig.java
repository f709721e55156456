package dev.palisade.kv.server;

import dev.palisade.kv.audit.AuditLog;
import dev.palisade.kv.edge.AuditedAction;
import dev.palisade.kv.edge.EdgeSettings;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.CoreConfig.Timeouts;
import dev.palisade.raft.detect.DetectorSettings;
import dev.palisade.raft.log.WalOptions.WhenEmpty;
import dev.palisade.raft.replica.SnapshotOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a server, checked. {@link ConfigKey} says what each is.
 *
 * @param members ascending by id, this node included
 * @param listen where this node listens; its addresses in {@code members} are where others reach it
 * @param joins whether this node is added to an existing cluster
 * @param fenceCommand what stops an evicted node; empty for none
 * @param compareEveryNanos the time between two comparisons of the members' states; {@link
 *     Long#MAX_VALUE} for never
 * @param maxStateBytes the size that the state may have on disk; 0 for no limit but the disk
 * @param shown all settings as lines {@code key=value}, without secrets
 */
public record ServerConfig(
    NodeId self,
    long clusterId,
    Path data,
    List<MemberEndpoints> members,
    Listen listen,
    SecurityConfig security,
    boolean joins,
    Timeouts timeouts,
    DetectorSettings detectors,
    List<String> fenceCommand,
    EdgeSettings edge,
    int segmentBytes,
    WhenEmpty whenLogIsEmpty,
    SnapshotOptions snapshots,
    long compareEveryNanos,
    Traces traces,
    long maxStateBytes,
    Logs logs,
    String shown) {

  /**
   * The addresses of this machine on which a node listens.
   *
   * @param admin for metrics and health checks, with port 0 for a free one; null for none
   */
  public record Listen(
      InetSocketAddress peers, InetSocketAddress clients, @Nullable InetSocketAddress admin) {}

  /**
   * What the audit log records.
   *
   * @param most the last kind of actions in the order of the kinds
   * @param hashesKeys whether keys and names appear as their SHA-256 only
   */
  public record Audit(AuditedAction.Kind most, boolean hashesKeys) {
    /** Opens the log of a node with this folder for data. */
    AuditLog open(Path data) {
      return new AuditLog(data.resolve("audit"), most, hashesKeys);
    }
  }

  /**
   * Where to send traces.
   *
   * @param collector its address; empty for none
   * @param percent how many calls to trace, of those whose client does not say whether it traces
   *     them
   */
  public record Traces(String collector, double percent) {}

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
    flags.forEach((name, value) -> given.put(keyOf(name, "flag --"), flag(name, value)));
    return new Settings(given).config();
  }

  /**
   * The membership in force until the log has another one; a node that joins is not a member of it.
   */
  public Membership initialMembership() {
    List<NodeId> voters =
        members.stream().map(MemberEndpoints::id).filter(id -> !joins || !id.equals(self)).toList();
    Map<NodeId, MemberAddress> addresses = new TreeMap<>();
    members.forEach(member -> addresses.put(member.id(), member.address()));
    return Membership.ofVoters(voters).withAddresses(addresses);
  }

  /** This node among the members. */
  public MemberEndpoints own() {
    return members.stream().filter(member -> member.id().equals(self)).findFirst().orElseThrow();
  }

  private static Given flag(String name, String value) {
    return new Given(value, "flag --" + name);
  }

  private static void readFile(Path file, Map<ConfigKey, Given> given) throws IOException {
    SettingsFile.read(file)
        .forEach(
            (name, value) -> {
              ConfigKey key = keyOf(name, "file " + file + ": ");
              given.put(key, new Given(value, "file " + file));
            });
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

  /** A value and where it came from. */
  private record Given(String value, String source) {}

  /** The given values; each is checked when it is read. */
  private record Settings(Map<ConfigKey, Given> given) {
    ServerConfig config() {
      List<MemberEndpoints> members = members();
      NodeId self = new NodeId((int) number(ConfigKey.NODE_ID, 1, Integer.MAX_VALUE));
      if (members.stream().noneMatch(member -> member.id().equals(self))) {
        throw wrong(
            ConfigKey.NODE_ID,
            "is not one of the members " + members.stream().map(MemberEndpoints::id).toList());
      }
      return new ServerConfig(
          self,
          number(ConfigKey.CLUSTER_ID, 1, Long.MAX_VALUE),
          path(ConfigKey.DATA),
          members,
          listen(members, self),
          new SecurityConfig(
              tls(),
              isTrue(ConfigKey.INSECURE),
              SecurityConfig.Clients.of(isTrue(ConfigKey.REQUIRE_CLIENT_CERTIFICATE)),
              audit()),
          joins(members),
          timeouts(),
          new DetectorSettings(
              number(ConfigKey.SUSPICION_PHI, 1, 50),
              number(ConfigKey.MAX_CLOCK_OFFSET_MILLIS, 1, 3_600_000),
              isTrue(ConfigKey.EVACUATE_LEADER)),
          List.of(get(ConfigKey.FENCE_COMMAND).value().strip().split(" +")).stream()
              .filter(word -> !word.isEmpty())
              .toList(),
          new EdgeSettings(
              new EdgeSettings.Most(
                  number(ConfigKey.MAX_IN_FLIGHT_OPERATIONS, 1, 1_000_000),
                  number(ConfigKey.MAX_IN_FLIGHT_BYTES, 8L << 20, 4L << 30)),
              new EdgeSettings.Most(
                  number(ConfigKey.MAX_WAITING_CALLS, 1, 1_000_000),
                  number(ConfigKey.MAX_WAITING_BYTES, 65_536, 4L << 30)),
              number(ConfigKey.MAX_ANSWER_BYTES, 1L << 20, 4L << 30),
              number(ConfigKey.MAX_CLOCK_OFFSET_MILLIS, 1, 3_600_000),
              number(ConfigKey.KEEP_REVISIONS, 0, 1_000_000_000_000L)),
          segmentBytes(),
          whenLogIsEmpty(),
          new SnapshotOptions(
              number(ConfigKey.SNAPSHOT_LOG_BYTES, 65_536, 1L << 40),
              number(ConfigKey.SNAPSHOT_KEEP_LOG_BYTES, 0, 1L << 40),
              SnapshotOptions.DEFAULT.chunkBytes()),
          compareEveryNanos(),
          traces(),
          number(ConfigKey.MAX_STATE_BYTES, 0, 1L << 50),
          new Logs(format(), level()),
          ShownSettings.of(key -> get(key).value()));
    }

    private Timeouts timeouts() {
      long election = number(ConfigKey.ELECTION_TIMEOUT_MILLIS, 50, 60_000);
      long heartbeat = number(ConfigKey.HEARTBEAT_MILLIS, 1, election - 1);
      long disk = number(ConfigKey.DISK_DEADLINE_MILLIS, 100, 600_000);
      return new Timeouts(election * 1_000_000, heartbeat * 1_000_000, disk * 1_000_000);
    }

    private List<MemberEndpoints> members() {
      try {
        return MemberEndpoints.parseAll(get(ConfigKey.MEMBERS).value());
      } catch (IllegalArgumentException e) {
        throw wrong(ConfigKey.MEMBERS, String.valueOf(e.getMessage()));
      }
    }

    private Listen listen(List<MemberEndpoints> members, NodeId self) {
      MemberEndpoints own =
          members.stream().filter(member -> member.id().equals(self)).findFirst().orElseThrow();
      Listen listen =
          new Listen(
              endpoint(ConfigKey.LISTEN_PEERS, own.peers()),
              endpoint(ConfigKey.LISTEN_CLIENTS, own.clients()),
              admin());
      if (listen.peers().equals(listen.clients())) {
        throw new IllegalArgumentException(
            "node %d would listen on %s both for peers and for clients; give it two ports, with"
                    .formatted(self.value(), MemberEndpoints.show(listen.peers()))
                + " members, listen-peers or listen-clients");
      }
      return listen;
    }

    private Optional<Path> tls() {
      String folder = get(ConfigKey.TLS).value().trim();
      return folder.isEmpty() ? Optional.empty() : Optional.of(path(ConfigKey.TLS));
    }

    private Path path(ConfigKey key) {
      try {
        return Path.of(get(key).value().trim());
      } catch (InvalidPathException e) {
        throw wrong(key, "is not a path: " + e.getReason());
      }
    }

    private Audit audit() {
      AuditedAction.Kind most =
          switch (get(ConfigKey.AUDIT).value().toLowerCase(Locale.ROOT)) {
            case "refusals" -> AuditedAction.Kind.ADMINISTRATION;
            case "writes" -> AuditedAction.Kind.WRITE;
            case "all" -> AuditedAction.Kind.READ;
            default -> throw wrong(ConfigKey.AUDIT, "is not one of refusals, writes, all");
          };
      return new Audit(most, isTrue(ConfigKey.AUDIT_HASH_KEYS));
    }

    private @Nullable InetSocketAddress admin() {
      String text = get(ConfigKey.ADMIN_LISTEN).value().trim();
      if (text.isEmpty()) {
        return null;
      }
      if (!text.endsWith(":0")) {
        return endpoint(ConfigKey.ADMIN_LISTEN, text);
      }
      // Other endpoints have no port 0, so this checks the host with another port.
      String host = text.substring(0, text.length() - 2);
      return InetSocketAddress.createUnresolved(
          endpoint(ConfigKey.ADMIN_LISTEN, host + ":1").getHostString(), 0);
    }

    private InetSocketAddress endpoint(ConfigKey key, InetSocketAddress standard) {
      String text = get(key).value().trim();
      return text.isEmpty() ? standard : endpoint(key, text);
    }

    private InetSocketAddress endpoint(ConfigKey key, String text) {
      try {
        return MemberEndpoints.endpoint(text);
      } catch (IllegalArgumentException e) {
        throw wrong(key, String.valueOf(e.getMessage()));
      }
    }

    private boolean joins(List<MemberEndpoints> members) {
      boolean joins = isTrue(ConfigKey.JOIN);
      if (joins && members.size() < 2) {
        throw wrong(
            ConfigKey.JOIN,
            "needs other members besides this node: those of the cluster that it joins");
      }
      return joins;
    }

    private long compareEveryNanos() {
      long seconds = number(ConfigKey.COMPARE_STATES_SECONDS, 0, 86_400);
      return seconds == 0 ? Long.MAX_VALUE : seconds * 1_000_000_000;
    }

    private Traces traces() {
      String collector = get(ConfigKey.TRACE_TO).value().trim();
      if (!collector.isEmpty() && !collector.matches("https?://[^/?#\\s]+/?")) {
        throw wrong(ConfigKey.TRACE_TO, "is not an address such as http://collector:4318");
      }
      return new Traces(collector, number(ConfigKey.TRACE_PERCENT, 0, 100));
    }

    private boolean isTrue(ConfigKey key) {
      return switch (get(key).value().toLowerCase(Locale.ROOT)) {
        case "true" -> true;
        case "false" -> false;
        default -> throw wrong(key, "is neither true nor false");
      };
    }

    private int segmentBytes() {
      long bytes = number(ConfigKey.SEGMENT_BYTES, 1 << 20, 1 << 30);
      if (bytes % 4096 != 0) {
        throw wrong(ConfigKey.SEGMENT_BYTES, "is not a multiple of 4096");
      }
      return (int) bytes;
    }

    private WhenEmpty whenLogIsEmpty() {
      return isTrue(ConfigKey.EXPECT_LOG) ? WhenEmpty.REFUSE : WhenEmpty.BEGIN;
    }

    private Logs.Format format() {
      return switch (get(ConfigKey.LOG_FORMAT).value().toLowerCase(Locale.ROOT)) {
        case "text" -> Logs.Format.TEXT;
        case "json" -> Logs.Format.JSON;
        default -> throw wrong(ConfigKey.LOG_FORMAT, "is neither text nor json");
      };
    }

    private String level() {
      String level = get(ConfigKey.LOG_LEVEL).value().toLowerCase(Locale.ROOT);
      if (!List.of("error", "warn", "info", "debug").contains(level)) {
        throw wrong(ConfigKey.LOG_LEVEL, "is not one of error, warn, info, debug");
      }
      return level;
    }

    private long number(ConfigKey key, long least, long most) {
      try {
        long value = Long.parseLong(get(key).value().trim());
        if (value >= least && value <= most) {
          return value;
        }
      } catch (NumberFormatException e) {
        throw wrong(key, "is not a number");
      }
      throw wrong(key, "is not within %d to %d".formatted(least, most));
    }

    private Given get(ConfigKey key) {
      Given value = given.get(key);
      if (value == null) {
        throw new IllegalArgumentException(
            "%s is missing; give --%s, %s, or %s= in the file: %s"
                .formatted(
                    key.key(), key.key(), key.environmentName(), key.key(), key.description()));
      }
      return value;
    }

    private IllegalArgumentException wrong(ConfigKey key, String why) {
      Given value = get(key);
      return new IllegalArgumentException(
          "%s '%s' (%s) %s; it is %s"
              .formatted(key.key(), value.value(), value.source(), why, key.description()));
    }
  }
}
