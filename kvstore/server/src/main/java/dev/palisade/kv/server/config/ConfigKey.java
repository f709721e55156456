package dev.palisade.kv.server.config;

import static dev.palisade.kv.server.config.SettingType.FILE;
import static dev.palisade.kv.server.config.SettingType.FOLDER;
import static dev.palisade.kv.server.config.SettingType.TEXT;
import static dev.palisade.kv.server.config.SettingType.budget;
import static dev.palisade.kv.server.config.SettingType.flag;
import static dev.palisade.kv.server.config.SettingType.number;
import static dev.palisade.kv.server.config.SettingType.oneOf;

import dev.palisade.kv.access.Credential;
import dev.palisade.kv.edge.EdgeSettings;
import dev.palisade.kv.server.memory.Budget;
import dev.palisade.kv.state.command.RequestLimits;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.apache.commons.text.similarity.LevenshteinDistance;
import org.jspecify.annotations.Nullable;

/**
 * Every setting of a server. It can be a flag {@code --node-id 1}, an environment variable {@code
 * PALISADE_NODE_ID=1}, or a line in a file {@code node-id=1}; the first of these that sets it wins.
 *
 * <p>The checks, the help and the manual's page follow from the declaration here. The record of the
 * setting's subject reads it, as {@link BackupSettings} does.
 */
public enum ConfigKey {
  NODE_ID(Group.FIRST_CLUSTER, number(1, Integer.MAX_VALUE), "id of this node, if members has ids"),
  CLUSTER_ID(
      Group.FIRST_CLUSTER,
      number(1, Long.MAX_VALUE),
      "id of the cluster, the same on all nodes, if members has ids"),
  DATA(
      Group.FIRST_CLUSTER,
      FOLDER,
      "folder for the log and the state; created if it is missing; each node needs its own"),
  MEMBERS(
      Group.FIRST_CLUSTER,
      TEXT,
      "every member as NAME=PEER_HOST:PORT,CLIENT_HOST:PORT, separated by semicolons; or with ids in place of all names"),
  NAME(
      Group.FIRST_CLUSTER,
      TEXT.orEmpty(),
      "name of this node, if members has names; empty for the host's name"),
  TLS(
      Group.FIRST_CLUSTER,
      FOLDER.orEmpty(),
      "folder with the certificate of this node (tls.crt), its key (tls.key) and the CAs that it"
          + " trusts (ca.crt); the node reads them again when they change; empty for no TLS"),
  INSECURE(
      Group.FIRST_CLUSTER,
      flag(false),
      "true lets a node without tls listen on addresses that other machines can reach, and lets backup-to be a bucket at http:// on another machine: anyone on the network can then read and change all data"),
  LISTEN_PEERS(
      Group.ADDRESSES,
      TEXT.orEmpty(),
      "HOST:PORT on which to listen for peers, if it differs from this node's address in members,"
          + " for example 0.0.0.0:7001 behind NAT or in a container; several with commas; empty to"
          + " use that address, or 'none' for a sole member. An address with http:// takes plain text. With such an address, or with https:// and insecure, the node also dials http peers without TLS"),
  LISTEN_CLIENTS(
      Group.ADDRESSES,
      TEXT.orEmpty(),
      "HOST:PORT on which to listen for clients, if it differs from this node's address in members;"
          + " empty to use that address; etcd to serve them on the etcd port instead"),
  LISTEN_METRICS(
      Group.ADDRESSES,
      TEXT.orEmpty(),
      "where to serve only /metrics, /health, /livez and /readyz, without a login, in the form of"
          + " listen-etcd; empty for none"),
  ADMIN_LISTEN(
      Group.ADDRESSES,
      TEXT.byDefault("127.0.0.1:0"),
      "HOST:PORT on which to serve the console, metrics and health checks over HTTP, or over HTTPS"
          + " with tls; port 0 takes a free one, which the log names; empty for none"),
  LISTEN_ETCD(
      Group.ETCD,
      TEXT.orEmpty(),
      "where to serve etcd's API, as gRPC and as JSON: HOST:PORT, or a URL with http, https,"
          + " unix or unixs; several with commas; empty for none"),
  ADVERTISE_ETCD(
      Group.ETCD,
      TEXT.orEmpty(),
      "where etcd's clients reach this node, for the list of members, in the form of listen-etcd;"
          + " empty to use listen-etcd, with this node's host in members in place of 0.0.0.0"),
  ETCD_PAGES(
      Group.ETCD,
      oneOf("basic", "all").byDefault("basic"),
      "with all, the etcd port shows /metrics to everybody who can connect, and its /readyz fails"
          + " on a learner, as etcd's does"),
  AWAIT_FIRST_LEADER(
      Group.ETCD,
      flag(false),
      "true makes gRPC and TLS connections to the etcd port wait after a start, until the node has"
          + " a leader and has caught up, as etcd does"),
  ETCD_SNAPSHOT_FORMAT(
      Group.ETCD,
      oneOf("palisade", "etcd").byDefault("palisade"),
      "what 'etcdctl snapshot save' gets: 'palisade' for a backup, or 'etcd' for a file that etcd's tools check and restore too"),
  ETCD_CERTIFICATES(
      Group.ETCD,
      flag(false),
      "true also accepts, on all ports, certificates that etcd accepts and Java refuses, such as those without the key usage digitalSignature"),
  ETCD_STRICT(
      Group.ETCD,
      flag(false),
      "true refuses what etcd refuses and Palisade could serve: a leader counts its puts since the last compaction against the quota in full, a lack of room costs no history, NOSPACE shows until it is disarmed, and the role root can be added only once; give all nodes the same"),
  ETCD_QUOTA(
      Group.ETCD,
      flag(false),
      "true makes max-state-bytes count only the versions of keys, as etcd's quota does, and not"
          + " their indexes"),
  BCRYPT_COST(
      Group.ETCD,
      number(0, Credential.Bcrypt.MOST_COST).byDefault(0),
      "passwords that are set through etcd's API are hashed by bcrypt with this cost, so that they"
          + " can go back to etcd; 0 is for PBKDF2, and bcrypt needs at least 4"),
  LOGIN_SECONDS(
      Group.ETCD,
      number(0, Integer.MAX_VALUE).byDefault(0),
      "a login through etcd's API ends after this time, even if it is in use; with 0, it ends 300 s"
          + " after its last use; give all nodes the same"),
  WATCH_PROGRESS_MILLIS(
      Group.ETCD,
      number(100, 86_400_000).byDefault(5_000),
      "how often a quiet watch on the etcd port is told the revision, if it asks for that"),
  REPLACE_LOST_MEMBERS(
      Group.MEMBERSHIP,
      flag(false),
      "true lets a node that starts empty take the place of the silent member with its name and address; a new cluster then needs a backup-to without an archive; give all nodes the same"),
  STOP_WAIT_SECONDS(
      Group.MEMBERSHIP,
      number(0, Integer.MAX_VALUE).byDefault(0),
      "after SIGTERM, a voter that the majority needs keeps serving for up to this long, unless all voters that run are stopping; 0 stops at once"),
  EVICT_AFTER_SECONDS(
      Group.MEMBERSHIP,
      number(0, 86_400).byDefault(0),
      "the leader evicts a voter that has been silent for this long and promotes a learner in its"
          + " place, if one has caught up; 0 for never; give all nodes the same"),
  FENCE_COMMAND(
      Group.MEMBERSHIP,
      TEXT.orEmpty(),
      "program with arguments, separated by spaces, that stops an evicted node for certain, for"
          + " example by its power supply; gets the node's id, a number that rises with each"
          + " eviction, and the reason as further arguments; exit code 0 means done; empty for"
          + " none"),
  JOIN(
      Group.MEMBERSHIP,
      flag(false),
      "true on a node that is added to an existing cluster: it starts as a non-member; must be"
          + " false on the nodes of a new cluster"),
  EXPECT_LOG(
      Group.MEMBERSHIP,
      flag(false),
      "true on a node that has run: it then refuses to start if its log is missing, also when no"
          + " other node can tell it that it has run"),
  SEGMENT_BYTES(
      Group.STORAGE,
      number(1 << 20, 1 << 30).byDefault(64 << 20),
      "size of a log file unless its entries are short, a multiple of 4096"),
  SNAPSHOT_LOG_BYTES(
      Group.STORAGE,
      number(65_536, 1L << 40).byDefault(256 << 20),
      "a node takes a snapshot of its state after this many bytes of log or at most 350000 entries; some"
          + " nodes do so earlier, after half as much at the earliest, so that not all are busy"
          + " with it at the same time"),
  SNAPSHOT_KEEP_LOG_BYTES(
      Group.STORAGE,
      number(0, 1L << 40).byDefault(64 << 20),
      "about how many bytes of log before a snapshot are kept, in whole files, for nodes that are"
          + " slightly behind"),
  KEEP_REVISIONS(
      Group.STORAGE,
      number(0, 1_000_000_000_000L).byDefault(100_000),
      "how many of the newest revisions clients can read; versions that only older revisions show"
          + " are dropped; 0 keeps all until an operator compacts them"),
  KEEP_SECONDS(
      Group.STORAGE,
      number(EdgeSettings.KEEP_ALL, 31_536_000).orEmpty(),
      "younger revisions stay readable beyond keep-revisions; -1 keeps all while every node has room; empty means 600, or 0 if"
          + " keep-revisions is set"),
  KEEP_SUM(
      Group.STORAGE,
      flag(false),
      "true adds the two: keep-revisions counts only revisions that are older than keep-seconds"),
  CUT_HISTORY(
      Group.STORAGE,
      flag(true).orEmpty(),
      "true lets a leader that is short of room ignore keep-seconds; with false, it keeps that"
          + " history and refuses new data sooner; empty means false if keep-seconds is set to a time, and otherwise true"),
  MAX_STATE_BYTES(
      Group.STORAGE,
      number(0, 1L << 50).byDefault(0),
      "the size that the state may have on disk; the leader refuses puts from 96 % on; 0 for"
          + " no limit but the disk; give all nodes the same"),
  BACKUP_TO(
      Group.BACKUP,
      FILE.orEmpty(),
      "where the cluster keeps a continuous backup: a folder that all nodes share, or"
          + " s3://BUCKET/PREFIX; give all nodes the same; empty for none"),
  BACKUP_KEY_FILE(
      Group.BACKUP,
      FILE.orEmpty(),
      "file with the key that encrypts the continuous backup, 64 hexadecimal digits; empty for none"),
  RESTORE_FROM(
      Group.BACKUP,
      TEXT.orEmpty(),
      "with replace-lost-members, an archive in backup-to, as the log offers it: the nodes restore it if all of them are empty, and no newer archive has begun since; empty for none"),
  BACKUP_KEEP_SECONDS(
      Group.BACKUP,
      number(10, 31_536_000).byDefault(259_200),
      "how far back the continuous backup can restore"),
  BACKUP_BACKLOG_BYTES(
      Group.BACKUP,
      number(0, 1L << 40).byDefault(1 << 30),
      "how much log a node keeps while the target of backup-to is away, in at most 2000000 entries"),
  BACKUP_CHECK_SECONDS(
      Group.BACKUP,
      number(0, 31_536_000).byDefault(86_400),
      "how often the leader reads every object of the continuous backup; 0 for never"),
  BACKUP_REHEARSE_SECONDS(
      Group.BACKUP,
      number(0, 31_536_000).byDefault(86_400),
      "how often the leader restores the continuous backup as a test; 0 for never"),
  MAX_IN_FLIGHT_OPERATIONS(
      Group.LIMITS,
      budget(Budget.IN_FLIGHT_OPERATIONS, 1, 1_000_000),
      "how many operations may be in flight; the node refuses more"),
  MAX_IN_FLIGHT_BYTES(
      Group.LIMITS,
      budget(Budget.IN_FLIGHT_BYTES, 8L << 20, 4L << 30),
      "how many bytes of operations may be in flight; the node refuses more; one connection may use"
          + " a quarter, and a sixteenth for operations of 128 KiB and more"),
  MAX_WAITING_CALLS(
      Group.LIMITS,
      budget(Budget.WAITING_CALLS, 1, 1_000_000),
      "how many calls may wait for locks and elections; the node refuses more for a second, which"
          + " costs no client its place in a queue; one connection may use half"),
  MAX_WAITING_BYTES(
      Group.LIMITS,
      budget(Budget.WAITING_BYTES, 65_536, 4L << 30),
      "how many bytes of calls may wait for locks and elections; the node refuses more; one"
          + " connection may use a quarter"),
  MAX_ANSWER_BYTES(
      Group.LIMITS,
      budget(Budget.ANSWER_BYTES, 1L << 20, 4L << 30),
      "how many bytes of answers may wait until clients read them; beyond that the node refuses"
          + " reads; one connection may use a quarter"),
  MAX_REQUEST_BYTES(
      Group.LIMITS,
      budget(Budget.REQUEST_BYTES, RequestLimits.LEAST_BYTES, RequestLimits.CEILING.valueBytes()),
      "size of the largest request on the etcd port, and of the largest value on the native one"),
  MAX_TXN_OPS(
      Group.LIMITS,
      budget(
          Budget.TXN_OPS, RequestLimits.ORIGINAL.operations(), RequestLimits.CEILING.operations()),
      "how many compares a transaction may have, and how many operations in each list"),
  MAX_CONNECTIONS(
      Group.LIMITS,
      budget(Budget.CONNECTIONS, 64, 10_000_000),
      "how many connections clients may have, on both ports together"),
  MAX_OPEN_CALLS(
      Group.LIMITS,
      budget(Budget.CALLS, 2_048, 100_000_000),
      "how many calls and streams may be open; streams may take seven eighths, and one connection half of what the others leave"),
  MAX_WATCHES(
      Group.LIMITS,
      budget(Budget.WATCHES, 100, 100_000_000),
      "how many watches may be open; one connection may use four fifths"),
  ELECTION_TIMEOUT_MILLIS(
      Group.FAILURES,
      number(50, 60_000).byDefault(300),
      "a follower that hears no leader for one to two times this long campaigns"),
  MAX_ELECTION_TIMEOUT_MILLIS(
      Group.FAILURES,
      number(0, 60_000).byDefault(1_500),
      "on busy or distant machines, the election timeout grows up to this, and the disk deadline by"
          + " as much; 0 keeps both fixed"),
  HEARTBEAT_MILLIS(
      Group.FAILURES,
      number(1, 59_999).byDefault(60),
      "interval between a leader's heartbeats; must be below the election timeout"),
  PACE_MILLIS(
      Group.FAILURES,
      number(0, 20).byDefault(4),
      "under load, followers for which nobody waits get and apply entries in batches of this long"),
  DISK_DEADLINE_MILLIS(
      Group.FAILURES,
      number(100, 600_000).byDefault(2_000),
      "a leader gives way to much faster voters if a write to its log takes longer"),
  MAX_CLOCK_OFFSET_MILLIS(
      Group.FAILURES,
      number(1, 3_600_000).byDefault(500),
      "the node refuses timestamps that are further ahead of its own clock"),
  SUSPICION_PHI(
      Group.FAILURES,
      number(1, 50).byDefault(8),
      "how improbable the silence of a peer must be before it counts as failed: 8 stands for one"
          + " wrong suspicion in a hundred million; lower is sooner and more often wrong"),
  EVACUATE_LEADER(
      Group.FAILURES,
      flag(true),
      "whether a leader hands over when its disk, its network or its machine fails partially, at"
          + " most once a minute"),
  CANARY_SECONDS(
      Group.FAILURES,
      number(0, 3_600).byDefault(1),
      "how often the node checks itself through the path of its clients, which costs a leader one"
          + " log entry; 0 for only when /healthz/deep is asked"),
  COMPARE_STATES_SECONDS(
      Group.FAILURES,
      number(0, 86_400).byDefault(10),
      "how often the leader compares the hashes of all members' states; 0 for never"),
  REQUIRE_CLIENT_CERTIFICATE(
      Group.CLIENT_TLS,
      flag(true),
      "false also accepts clients that have no certificate, if roles are enforced and each call has"
          + " a token or a password"),
  CERT_FILE(
      Group.CLIENT_TLS,
      FILE.orEmpty(),
      "certificate that this node shows to clients, in place of that in tls; empty for none"),
  KEY_FILE(Group.CLIENT_TLS, FILE.orEmpty(), "key of cert-file"),
  TRUSTED_CA_FILE(
      Group.CLIENT_TLS,
      FILE.orEmpty(),
      "with cert-file, the CAs of the clients; empty to ask no client for a certificate"),
  CLIENT_CRL_FILE(
      Group.CLIENT_TLS, FILE.orEmpty(), "revocation lists of trusted-ca-file; empty for none"),
  CLIENT_CERT_FILE(
      Group.CLIENT_TLS,
      FILE.orEmpty(),
      "certificate that this node shows as a client of other nodes, as for the console; empty to use cert-file"),
  CLIENT_KEY_FILE(Group.CLIENT_TLS, FILE.orEmpty(), "key of client-cert-file"),
  CLIENT_CERT_ALLOWED_HOSTNAME(
      Group.CLIENT_TLS,
      TEXT.orEmpty(),
      "hosts, separated by commas, of which a client's certificate must have one; empty for any"),
  AUTO_TLS(
      Group.CLIENT_TLS,
      flag(false),
      "true shows clients a self-signed certificate if neither tls nor cert-file is set"),
  ALLOW_ANONYMOUS_CLIENTS(
      Group.CLIENT_TLS,
      flag(false),
      "true, with require-client-certificate=false, serves clients with neither a certificate nor a login until roles are enforced"),
  COMMON_NAME_IS_USER(
      Group.CLIENT_TLS,
      flag(false),
      "true takes the common name of a client's certificate as the name of its principal"),
  PEER_CERT_FILE(
      Group.PEER_TLS,
      FILE.orEmpty(),
      "certificate that this node shows to peers, in place of that in tls; empty for none"),
  PEER_KEY_FILE(Group.PEER_TLS, FILE.orEmpty(), "key of peer-cert-file"),
  PEER_TRUSTED_CA_FILE(
      Group.PEER_TLS,
      FILE.orEmpty(),
      "with peer-cert-file, the CAs of the peers; empty for the system's, with peer-identity=none"),
  PEER_CRL_FILE(
      Group.PEER_TLS, FILE.orEmpty(), "revocation lists of peer-trusted-ca-file; empty for none"),
  PEER_CLIENT_CERT_FILE(
      Group.PEER_TLS,
      FILE.orEmpty(),
      "certificate that this node shows when it dials a peer; empty to use peer-cert-file"),
  PEER_CLIENT_KEY_FILE(Group.PEER_TLS, FILE.orEmpty(), "key of peer-client-cert-file"),
  PEER_CERT_ALLOWED_CN(
      Group.PEER_TLS,
      TEXT.orEmpty(),
      "common names, separated by commas, of which a peer's certificate must have one; empty for any"),
  PEER_CERT_ALLOWED_HOSTNAME(
      Group.PEER_TLS,
      TEXT.orEmpty(),
      "hosts, separated by commas, of which a peer's certificate must have one; empty for any"),
  PEER_AUTO_TLS(
      Group.PEER_TLS,
      flag(false),
      "true shows peers a self-signed certificate, and checks none of theirs, if neither tls nor peer-cert-file is set"),
  PEER_IDENTITY(
      Group.PEER_TLS,
      oneOf("uri", "host", "ca", "none").byDefault("uri"),
      "what a peer that connects must show: a certificate with its member's URI, one with its member's host, any of the CA, or nothing"),
  TLS_MIN_VERSION(
      Group.PROTOCOLS,
      oneOf("TLS1.2", "TLS1.3").byDefault("TLS1.3"),
      "oldest version of TLS on all ports"),
  TLS_MAX_VERSION(
      Group.PROTOCOLS,
      oneOf("TLS1.2", "TLS1.3").byDefault("TLS1.3"),
      "newest version of TLS on all ports"),
  CIPHER_SUITES(
      Group.PROTOCOLS,
      TEXT.orEmpty(),
      "cipher suites of TLS 1.2 as Go names them, separated by commas; empty for all with ECDHE and either AES-GCM or ChaCha20"),
  AUDIT(
      Group.LOGS,
      oneOf("refusals", "writes", "all").byDefault("refusals"),
      "what the audit log in the folder of data records: refusals (those by fences and roles, and"
          + " all acts of administrators), writes as well, or all"),
  AUDIT_HASH_KEYS(
      Group.LOGS,
      flag(false),
      "true makes the audit log show the SHA-256 of keys and names instead of them"),
  TRACE_TO(
      Group.LOGS,
      TEXT.orEmpty(),
      "address of a collector that takes traces as OTLP over HTTP, for example"
          + " http://collector:4318; empty for none"),
  TRACE_HEADERS(
      Group.LOGS,
      TEXT.orEmpty(),
      "headers of the requests to the collector, as name=value,name=value with percent-encoded"
          + " values; empty for none"),
  TRACE_PERCENT(
      Group.LOGS,
      number(0, 100).byDefault(0),
      "how many calls to trace, in percent, if their client does not say whether it traces them"),
  LOG_FORMAT(
      Group.LOGS,
      oneOf("text", "json").byDefault("text"),
      "format of the lines that the node logs"),
  LOG_LEVEL(
      Group.LOGS,
      oneOf("error", "warn", "info", "debug").byDefault("info"),
      "the least severe events that the node logs");

  /** The sections of the help and of the manual's page, in their order. */
  public enum Group {
    FIRST_CLUSTER("A first cluster"),
    ADDRESSES("Addresses"),
    ETCD("The etcd port"),
    MEMBERSHIP("Members that join and leave"),
    STORAGE("Storage and history"),
    BACKUP("Continuous backup"),
    LIMITS("Limits"),
    FAILURES("Timeouts and failure detection"),
    CLIENT_TLS("TLS for clients"),
    PEER_TLS("TLS for peers"),
    PROTOCOLS("Versions and ciphers of TLS"),
    LOGS("Logs, audit and traces");

    private final String title;

    Group(String title) {
      this.title = title;
    }

    public String title() {
      return title;
    }

    public List<ConfigKey> keys() {
      return Stream.of(ConfigKey.values()).filter(key -> key.group == this).toList();
    }
  }

  private final String key = name().toLowerCase(Locale.ROOT).replace('_', '-');
  private final Group group;
  private final SettingType type;
  private final String meaning;

  ConfigKey(Group group, SettingType type, String meaning) {
    this.group = group;
    this.type = type;
    this.meaning = meaning;
  }

  /** The name in a file; with two dashes before it, the flag. */
  public String key() {
    return key;
  }

  /** The name in the environment. */
  public String environmentName() {
    return "PALISADE_" + name();
  }

  /** The default; null if the setting is required. */
  public @Nullable String standard() {
    return type.standard();
  }

  public SettingType type() {
    return type;
  }

  /** What it means, and which values it takes. */
  public String description() {
    return type.allowed().isEmpty() ? meaning : meaning + "; " + type.allowed();
  }

  /** The setting with this name; null if there is none. */
  static @Nullable ConfigKey named(String name) {
    for (ConfigKey each : values()) {
      if (each.key.equals(name)) {
        return each;
      }
    }
    return null;
  }

  /** The setting with the name most similar to a wrong one. */
  static ConfigKey nearest(String name) {
    return Collections.min(
        List.of(values()),
        Comparator.comparingInt(
            each -> LevenshteinDistance.getDefaultInstance().apply(each.key, name)));
  }
}
