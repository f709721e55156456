package dev.palisade.kv.server.config;

import dev.palisade.kv.access.Credential;
import dev.palisade.kv.backup.targets.ArchiveTarget;
import dev.palisade.kv.backup.targets.S3Address;
import dev.palisade.kv.edge.EdgeSettings;
import dev.palisade.kv.edge.audit.AuditedAction;
import dev.palisade.kv.server.config.ServerConfig.Audit;
import dev.palisade.kv.server.config.ServerConfig.Logs;
import dev.palisade.kv.server.config.ServerConfig.Traces;
import dev.palisade.kv.server.memory.Budget;
import dev.palisade.kv.server.memory.MemoryPlan;
import dev.palisade.kv.server.memory.ProcessMemory;
import dev.palisade.kv.state.command.RequestLimits;
import dev.palisade.kv.trace.Collector;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.CoreConfig.Timeouts;
import dev.palisade.raft.detect.DetectorSettings;
import dev.palisade.raft.log.WalOptions.WhenEmpty;
import dev.palisade.raft.replica.snapshot.SnapshotOptions;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The given values; each is checked when it is read. */
record GivenSettings(Map<ConfigKey, Given> given) {
  /**
   * A value and where it came from.
   *
   * @param literal the value with the quotes and the comment that it has in a file
   * @param warnings why its author may have meant something else; each follows the name of the
   *     setting
   */
  record Given(String value, String source, String literal, List<String> warnings) {
    Given(String value, String source) {
      this(value, source, value, List.of());
    }
  }

  /** A setting that fixes a budget of the memory plan, and its range. */
  private record BudgetSetting(ConfigKey key, Budget budget, long least, long most) {}

  private static final List<BudgetSetting> BUDGETS =
      List.of(
          new BudgetSetting(
              ConfigKey.MAX_IN_FLIGHT_OPERATIONS, Budget.IN_FLIGHT_OPERATIONS, 1, 1_000_000),
          new BudgetSetting(
              ConfigKey.MAX_IN_FLIGHT_BYTES, Budget.IN_FLIGHT_BYTES, 8L << 20, 4L << 30),
          new BudgetSetting(ConfigKey.MAX_CONNECTIONS, Budget.CONNECTIONS, 64, 10_000_000),
          new BudgetSetting(ConfigKey.MAX_OPEN_CALLS, Budget.CALLS, 4_096, 100_000_000),
          new BudgetSetting(ConfigKey.MAX_WATCHES, Budget.WATCHES, 100, 100_000_000),
          new BudgetSetting(ConfigKey.MAX_WAITING_CALLS, Budget.WAITING_CALLS, 1, 1_000_000),
          new BudgetSetting(ConfigKey.MAX_WAITING_BYTES, Budget.WAITING_BYTES, 65_536, 4L << 30),
          new BudgetSetting(ConfigKey.MAX_ANSWER_BYTES, Budget.ANSWER_BYTES, 1L << 20, 4L << 30),
          new BudgetSetting(
              ConfigKey.MAX_REQUEST_BYTES,
              Budget.REQUEST_BYTES,
              RequestLimits.LEAST_BYTES,
              RequestLimits.CEILING.valueBytes()),
          new BudgetSetting(
              ConfigKey.MAX_TXN_OPS,
              Budget.TXN_OPS,
              RequestLimits.ORIGINAL.operations(),
              RequestLimits.CEILING.operations()));

  ServerConfig config(ProcessMemory process, List<String> warnings) {
    List<MemberEndpoints> members = members();
    NodeId self = new NodeId((int) number(ConfigKey.NODE_ID, 1, Integer.MAX_VALUE));
    MemberEndpoints own =
        members.stream().filter(member -> member.id().equals(self)).findFirst().orElse(null);
    if (own == null) {
      throw wrong(
          ConfigKey.NODE_ID,
          "is not one of the members " + members.stream().map(MemberEndpoints::id).toList());
    }
    MemoryPlan memory = MemoryPlan.of(process, chosenBudgets());
    SecurityConfig security = new GivenSecurity(this).config(audit());
    return new ServerConfig(
        self,
        number(ConfigKey.CLUSTER_ID, 1, Long.MAX_VALUE),
        path(ConfigKey.DATA),
        members,
        new ListenSettings(this, own, security.hasClientTls()).read(),
        security,
        bcryptCost(),
        savesEtcdFiles(),
        joins(members),
        timeouts(),
        failures(),
        memory,
        edge(memory),
        number(ConfigKey.WATCH_PROGRESS_MILLIS, 100, 86_400_000),
        segmentBytes(),
        whenLogIsEmpty(),
        new SnapshotOptions(
            number(ConfigKey.SNAPSHOT_LOG_BYTES, 65_536, 1L << 40),
            number(ConfigKey.SNAPSHOT_KEEP_LOG_BYTES, 0, 1L << 40),
            SnapshotOptions.DEFAULT.chunkBytes()),
        compareEveryNanos(),
        traces(),
        number(ConfigKey.MAX_STATE_BYTES, 0, 1L << 50),
        backup(),
        new Logs(format(), level()),
        ShownSettings.of(key -> inForce(key, memory)),
        warnings,
        null);
  }

  private Map<Budget, Long> chosenBudgets() {
    Map<Budget, Long> chosen = new EnumMap<>(Budget.class);
    for (BudgetSetting each : BUDGETS) {
      if (!isDefault(each.key())) {
        chosen.put(each.budget(), number(each.key(), each.least(), each.most()));
      }
    }
    return chosen;
  }

  private String inForce(ConfigKey key, MemoryPlan memory) {
    return BUDGETS.stream()
        .filter(each -> each.key() == key)
        .map(each -> Long.toString(memory.get(each.budget())))
        .findFirst()
        .orElseGet(() -> get(key).value());
  }

  private boolean isDefault(ConfigKey key) {
    return get(key).source().equals("the default");
  }

  private EdgeSettings edge(MemoryPlan memory) {
    return new EdgeSettings(
        new EdgeSettings.Most(
            memory.get(Budget.IN_FLIGHT_OPERATIONS), memory.get(Budget.IN_FLIGHT_BYTES)),
        new EdgeSettings.Most(memory.get(Budget.WAITING_CALLS), memory.get(Budget.WAITING_BYTES)),
        memory.get(Budget.ANSWER_BYTES),
        number(ConfigKey.MAX_CLOCK_OFFSET_MILLIS, 1, 3_600_000),
        number(ConfigKey.KEEP_REVISIONS, 0, 1_000_000_000_000L),
        keepSeconds(),
        memory.clientLimits());
  }

  /**
   * Kubernetes needs ten minutes of history, but whoever sets keep-revisions relies on its bound.
   */
  private long keepSeconds() {
    if (!get(ConfigKey.KEEP_SECONDS).value().isBlank()) {
      return number(ConfigKey.KEEP_SECONDS, 0, 31_536_000);
    }
    return isDefault(ConfigKey.KEEP_REVISIONS) ? 600 : 0;
  }

  private @Nullable BackupSettings backup() {
    String target = get(ConfigKey.BACKUP_TO).value().strip();
    if (ArchiveTarget.isAddress(target)) {
      try {
        S3Address.parse(target);
      } catch (IllegalArgumentException e) {
        throw wrong(ConfigKey.BACKUP_TO, "is invalid: " + e.getMessage());
      }
    } else if (!target.isEmpty() && !path(ConfigKey.BACKUP_TO).isAbsolute()) {
      throw wrong(ConfigKey.BACKUP_TO, "is neither a full path nor a bucket");
    }
    BackupSettings settings =
        new BackupSettings(
            target,
            get(ConfigKey.BACKUP_KEY_FILE).value().isBlank()
                ? null
                : path(ConfigKey.BACKUP_KEY_FILE),
            number(ConfigKey.BACKUP_KEEP_SECONDS, 10, 31_536_000),
            number(ConfigKey.BACKUP_BACKLOG_BYTES, 0, 1L << 40),
            number(ConfigKey.BACKUP_CHECK_SECONDS, 0, 31_536_000),
            number(ConfigKey.BACKUP_REHEARSE_SECONDS, 0, 31_536_000));
    return target.isEmpty() ? null : settings;
  }

  private FailureSettings failures() {
    String command = get(ConfigKey.FENCE_COMMAND).value().strip();
    return new FailureSettings(
        new DetectorSettings(
            number(ConfigKey.SUSPICION_PHI, 1, 50),
            number(ConfigKey.MAX_CLOCK_OFFSET_MILLIS, 1, 3_600_000),
            isTrue(ConfigKey.EVACUATE_LEADER)),
        number(ConfigKey.CANARY_SECONDS, 0, 3_600),
        number(ConfigKey.EVICT_AFTER_SECONDS, 0, 86_400),
        command.isEmpty() ? List.of() : List.of(command.split(" +")));
  }

  private Timeouts timeouts() {
    long election = number(ConfigKey.ELECTION_TIMEOUT_MILLIS, 50, 60_000);
    long heartbeat = number(ConfigKey.HEARTBEAT_MILLIS, 1, election - 1);
    long disk = number(ConfigKey.DISK_DEADLINE_MILLIS, 100, 600_000);
    long pace = number(ConfigKey.PACE_MILLIS, 0, 20);
    long ceiling = number(ConfigKey.MAX_ELECTION_TIMEOUT_MILLIS, 0, 60_000);
    return new Timeouts(
        election * 1_000_000,
        heartbeat * 1_000_000,
        disk * 1_000_000,
        pace * 1_000_000,
        ceiling * 1_000_000);
  }

  private List<MemberEndpoints> members() {
    try {
      return MemberEndpoints.parseAll(get(ConfigKey.MEMBERS).value());
    } catch (IllegalArgumentException e) {
      throw wrong(ConfigKey.MEMBERS, String.valueOf(e.getMessage()));
    }
  }

  Path path(ConfigKey key) {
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
    long percent = number(ConfigKey.TRACE_PERCENT, 0, 100);
    if (get(ConfigKey.TRACE_TO).value().isBlank()) {
      return new Traces(null, percent);
    }
    Collector collector = parsed(ConfigKey.TRACE_TO, Collector::at);
    return new Traces(parsed(ConfigKey.TRACE_HEADERS, collector::with), percent);
  }

  <T> T parsed(ConfigKey key, Function<String, T> parser) {
    try {
      return parser.apply(get(key).value().trim());
    } catch (IllegalArgumentException e) {
      throw wrong(key, String.valueOf(e.getMessage()));
    }
  }

  boolean isTrue(ConfigKey key) {
    return switch (get(key).value().toLowerCase(Locale.ROOT)) {
      case "true" -> true;
      case "false" -> false;
      default -> throw wrong(key, "is neither true nor false");
    };
  }

  private boolean savesEtcdFiles() {
    return switch (get(ConfigKey.ETCD_SNAPSHOT_FORMAT).value().toLowerCase(Locale.ROOT)) {
      case "etcd" -> true;
      case "palisade" -> false;
      default -> throw wrong(ConfigKey.ETCD_SNAPSHOT_FORMAT, "is neither palisade nor etcd");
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
      throw wrong(key, "is not a whole number");
    }
    throw wrong(key, "is not within %d to %d".formatted(least, most));
  }

  Given get(ConfigKey key) {
    Given value = given.get(key);
    if (value == null) {
      throw new IllegalArgumentException(
          "%s is missing; give --%s, %s, or %s= in the file: %s"
              .formatted(
                  key.key(), key.key(), key.environmentName(), key.key(), key.description()));
    }
    return value;
  }

  IllegalArgumentException wrong(ConfigKey key, String why) {
    Given value = get(key);
    return new IllegalArgumentException(
        "%s '%s' (%s) %s; it is %s"
            .formatted(
                key.key(),
                ShownSettings.shown(key, value.value()),
                value.source(),
                why,
                key.description()));
  }

  private int bcryptCost() {
    int most = Credential.Bcrypt.MOST_COST;
    boolean isUsed = number(ConfigKey.BCRYPT_COST, 0, most) != 0;
    return isUsed ? (int) number(ConfigKey.BCRYPT_COST, Credential.Bcrypt.LEAST_COST, most) : 0;
  }
}
