package dev.palisade.kv.server.config;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Every setting of a server. It can be a flag {@code --node-id 1}, an environment variable {@code
 * PALISADE_NODE_ID=1}, or a line in a file {@code node-id=1}; the first of these that sets it wins.
 */
public enum ConfigKey {
  NODE_ID("node-id", null, "id of this node, a positive number; must be listed in members"),
  CLUSTER_ID("cluster-id", null, "id of the cluster, a positive number, the same on all members"),
  DATA(
      "data",
      null,
      "folder for the log and the state; created if it is missing; each node needs its own"),
  MEMBERS(
      "members",
      null,
      "every member as ID=PEER_HOST:PORT,CLIENT_HOST:PORT, separated by semicolons"),
  LISTEN_PEERS(
      "listen-peers",
      "",
      "HOST:PORT on which to listen for peers, if it differs from this node's address in members,"
          + " for example 0.0.0.0:7001 behind NAT or in a container; several with commas;"
          + " empty to use that address"),
  LISTEN_CLIENTS(
      "listen-clients",
      "",
      "HOST:PORT on which to listen for clients, if it differs from this node's address in members;"
          + " empty to use that address; etcd to serve them on the etcd port instead"),
  LISTEN_ETCD(
      "listen-etcd",
      "",
      "where to serve etcd's API, as gRPC and as JSON: HOST:PORT, or a URL with http or https;"
          + " several with commas; empty for none"),
  ADVERTISE_ETCD(
      "advertise-etcd",
      "",
      "where etcd's clients reach this node, for the list of members, in the form of listen-etcd;"
          + " empty to use listen-etcd, with this node's host in members in place of 0.0.0.0"),
  ETCD_PAGES(
      "etcd-pages",
      "basic",
      "with all, the etcd port shows /metrics to everybody who can connect, and its /readyz fails"
          + " on a learner, as etcd's does; basic or all"),
  AWAIT_FIRST_LEADER(
      "await-first-leader",
      "false",
      "true makes gRPC and TLS connections to the etcd port wait after a start, until the node has a leader"
          + " and has caught up, as etcd does; true or false"),
  LISTEN_METRICS(
      "listen-metrics",
      "",
      "where to serve only /metrics, /health, /livez and /readyz, without a login, in the form of"
          + " listen-etcd; empty for none"),
  ADMIN_LISTEN(
      "admin-listen",
      "127.0.0.1:0",
      "HOST:PORT on which to serve the console, metrics and health checks over HTTP, or over HTTPS"
          + " with tls; port 0 takes a"
          + " free one, which the log names; empty for none"),
  ELECTION_TIMEOUT_MILLIS(
      "election-timeout-millis",
      "300",
      "a follower that hears no leader for one to two times this long campaigns; 50 to 60000"),
  MAX_ELECTION_TIMEOUT_MILLIS(
      "max-election-timeout-millis",
      "1500",
      "on busy or distant machines, the election timeout grows up to this, and the disk"
          + " deadline by as much; 0 keeps both fixed; at most 60000"),
  HEARTBEAT_MILLIS(
      "heartbeat-millis",
      "60",
      "interval between a leader's heartbeats; must be below the election timeout"),
  PACE_MILLIS(
      "pace-millis",
      "4",
      "under load, followers for which nobody waits get and apply entries in batches of this long;"
          + " 0 to 20"),
  DISK_DEADLINE_MILLIS(
      "disk-deadline-millis",
      "2000",
      "a leader steps down if a write to its log takes longer; 100 to 600000"),
  MAX_CLOCK_OFFSET_MILLIS(
      "max-clock-offset-millis",
      "500",
      "the node refuses timestamps that are further ahead of its own clock; 1 to 3600000"),
  SUSPICION_PHI(
      "suspicion-phi",
      "8",
      "how improbable the silence of a peer must be before it counts as failed: 8 stands for one"
          + " wrong suspicion in a hundred million; lower is sooner and more often wrong; 1 to 50"),
  EVACUATE_LEADER(
      "evacuate-leader",
      "true",
      "whether a leader hands over when its disk, its network or its machine fails partially, at"
          + " most once a minute; true or false"),
  CANARY_SECONDS(
      "canary-seconds",
      "1",
      "how often the node checks itself through the path of its clients, which costs a leader one"
          + " log entry; 0 for only when /healthz/deep is asked; at most 3600"),
  EVICT_AFTER_SECONDS(
      "evict-after-seconds",
      "0",
      "the leader evicts a voter that has been silent for this long and promotes a learner in its"
          + " place, if one has caught up; 0 for never, at most 86400; give all nodes the same"),
  FENCE_COMMAND(
      "fence-command",
      "",
      "program with arguments, separated by spaces, that stops an evicted node for certain, for"
          + " example by its power supply; gets the node's id, a number that rises with each"
          + " eviction, and the reason as further arguments; exit code 0 means done; empty for"
          + " none"),
  MAX_IN_FLIGHT_OPERATIONS(
      "max-in-flight-operations",
      "20000",
      "how many operations may be in flight; the node refuses more; 1 to 1000000"),
  MAX_IN_FLIGHT_BYTES(
      "max-in-flight-bytes",
      "16777216",
      "how many bytes of operations may be in flight; the node refuses more; one connection may use"
          + " a quarter, and a sixteenth for operations of 128 KiB and more; 8388608 to"
          + " 4294967296"),
  MAX_WAITING_CALLS(
      "max-waiting-calls",
      "10000",
      "how many calls may wait for locks and elections; the node refuses more for a second, which"
          + " costs no client its place in a queue; one connection may use half; 1 to 1000000"),
  MAX_WAITING_BYTES(
      "max-waiting-bytes",
      "2097152",
      "how many bytes of calls may wait for locks and elections; the node refuses more; one"
          + " connection may use a quarter; 65536 to 4294967296"),
  MAX_ANSWER_BYTES(
      "max-answer-bytes",
      "33554432",
      "how many bytes of answers may wait until clients read them; beyond that the node refuses"
          + " reads; one connection may use a quarter; 1048576 to 4294967296"),
  MAX_REQUEST_BYTES(
      "max-request-bytes",
      "1572864",
      "size of the largest request on the etcd port, and of the largest value on the native one; 16384 to 10485760"),
  ETCD_SNAPSHOT_FORMAT(
      "etcd-snapshot-format",
      "palisade",
      "what 'etcdctl snapshot save' gets: 'palisade' for a backup, or 'etcd' for a file that etcd's tools check and restore too"),
  BCRYPT_COST(
      "bcrypt-cost",
      "0",
      "passwords that are set through etcd's API are hashed by bcrypt with this cost, so that they can go back to etcd; 4 to 15, or 0 for PBKDF2"),
  MAX_TXN_OPS(
      "max-txn-ops",
      "128",
      "how many compares a transaction may have, and how many operations in each list; 128 to 16384"),
  MAX_CONNECTIONS(
      "max-connections",
      "2000",
      "how many connections clients may have, on both ports together; 64 to 10000000"),
  MAX_OPEN_CALLS(
      "max-open-calls",
      "12288",
      "how many calls and streams may be open; streams may take seven eighths, and one connection half of what the others leave; 4096 to 100000000"),
  MAX_WATCHES(
      "max-watches",
      "10000",
      "how many watches may be open; one connection may use four fifths; 100 to 100000000"),
  WATCH_PROGRESS_MILLIS(
      "watch-progress-millis",
      "5000",
      "how often a quiet watch on the etcd port is told the revision, if it asks for that; 100 to 86400000"),
  SEGMENT_BYTES(
      "segment-bytes",
      "67108864",
      "size of a log file unless its entries are short, a multiple of 4096; 1048576 to 1073741824"),
  SNAPSHOT_LOG_BYTES(
      "snapshot-log-bytes",
      "268435456",
      "a node takes a snapshot of its state after this many bytes of log or 350000 entries; some"
          + " nodes do so earlier, after half as much at the earliest, so that not all are busy"
          + " with it at the same time; 65536 to 1099511627776"),
  SNAPSHOT_KEEP_LOG_BYTES(
      "snapshot-keep-log-bytes",
      "67108864",
      "about how many bytes of log before a snapshot are kept, in whole files, for nodes that are"
          + " slightly behind; 0 to 1099511627776"),
  KEEP_REVISIONS(
      "keep-revisions",
      "100000",
      "how many of the newest revisions clients can read; versions that only older revisions show"
          + " are dropped; 0 keeps all until an operator compacts them; at most 1000000000000"),
  KEEP_SECONDS(
      "keep-seconds",
      "",
      "younger revisions stay readable beyond keep-revisions, until 70 % of the disk or of"
          + " max-state-bytes is used; empty means 600, or 0 if keep-revisions is set; at most"
          + " 31536000"),
  MAX_STATE_BYTES(
      "max-state-bytes",
      "0",
      "the size that the state may have on disk; from 85 % on, the leader refuses new data; 0 for"
          + " no limit but the disk; give all nodes the same; at most 1125899906842624"),
  BACKUP_TO(
      "backup-to",
      "",
      "where the cluster keeps a continuous backup: a folder that all nodes share, or"
          + " s3://BUCKET/PREFIX; give all nodes the same; empty for none"),
  BACKUP_KEY_FILE(
      "backup-key-file",
      "",
      "file with the key that encrypts the continuous backup, 64 hexadecimal digits; empty for none"),
  BACKUP_KEEP_SECONDS(
      "backup-keep-seconds",
      "259200",
      "how far back the continuous backup can restore; 10 to 31536000"),
  BACKUP_BACKLOG_BYTES(
      "backup-backlog-bytes",
      "1073741824",
      "how much log a node keeps while the target of backup-to is away, in at most 2000000"
          + " entries; 0 to 1099511627776"),
  BACKUP_CHECK_SECONDS(
      "backup-check-seconds",
      "86400",
      "how often the leader reads every object of the continuous backup;"
          + " 0 for never, at most 31536000"),
  BACKUP_REHEARSE_SECONDS(
      "backup-rehearse-seconds",
      "86400",
      "how often the leader restores the continuous backup as a test;"
          + " 0 for never, at most 31536000"),
  COMPARE_STATES_SECONDS(
      "compare-states-seconds",
      "10",
      "how often the leader compares the hashes of all members' states; 0 for never, at most"
          + " 86400"),
  JOIN(
      "join",
      "false",
      "true on a node that is added to an existing cluster: it starts as a non-member; must be"
          + " false on the nodes of a new cluster; true or false"),
  EXPECT_LOG(
      "expect-log",
      "false",
      "true on a node that has run: it then refuses to start if its log is missing, also when no"
          + " other node can tell it that it has run; true or false"),
  TLS(
      "tls",
      "",
      "folder with the certificate of this node (tls.crt), its key (tls.key) and the CAs that it"
          + " trusts (ca.crt); the node reads them again when they change; empty for no TLS"),
  REQUIRE_CLIENT_CERTIFICATE(
      "require-client-certificate",
      "true",
      "false also accepts clients that have no certificate, if roles are enforced and each call has"
          + " a token or a password; true or false"),
  CERT_FILE(
      "cert-file",
      "",
      "certificate that this node shows to clients, in place of that in tls; empty for none"),
  KEY_FILE("key-file", "", "key of cert-file"),
  TRUSTED_CA_FILE(
      "trusted-ca-file",
      "",
      "with cert-file, the CAs of the clients; empty to ask no client for a certificate"),
  CLIENT_CRL_FILE("client-crl-file", "", "revocation lists of trusted-ca-file; empty for none"),
  CLIENT_CERT_FILE(
      "client-cert-file",
      "",
      "certificate that this node shows as a client of other nodes, as for the console; empty to use cert-file"),
  CLIENT_KEY_FILE("client-key-file", "", "key of client-cert-file"),
  CLIENT_CERT_ALLOWED_HOSTNAME(
      "client-cert-allowed-hostname",
      "",
      "hosts, separated by commas, of which a client's certificate must have one; empty for any"),
  AUTO_TLS(
      "auto-tls",
      "false",
      "true shows clients a self-signed certificate if neither tls nor cert-file is set; true or false"),
  ALLOW_ANONYMOUS_CLIENTS(
      "allow-anonymous-clients",
      "false",
      "true, with require-client-certificate=false, serves clients with neither a certificate nor a login until roles are enforced; true or false"),
  COMMON_NAME_IS_USER(
      "common-name-is-user",
      "false",
      "true takes the common name of a client's certificate as the name of its principal; true or false"),
  PEER_CERT_FILE(
      "peer-cert-file",
      "",
      "certificate that this node shows to peers, in place of that in tls; empty for none"),
  PEER_KEY_FILE("peer-key-file", "", "key of peer-cert-file"),
  PEER_TRUSTED_CA_FILE(
      "peer-trusted-ca-file",
      "",
      "with peer-cert-file, the CAs of the peers; empty for the system's, with peer-identity=none"),
  PEER_CRL_FILE("peer-crl-file", "", "revocation lists of peer-trusted-ca-file; empty for none"),
  PEER_CLIENT_CERT_FILE(
      "peer-client-cert-file",
      "",
      "certificate that this node shows when it dials a peer; empty to use peer-cert-file"),
  PEER_CLIENT_KEY_FILE("peer-client-key-file", "", "key of peer-client-cert-file"),
  PEER_CERT_ALLOWED_CN(
      "peer-cert-allowed-cn",
      "",
      "common names, separated by commas, of which a peer's certificate must have one; empty for any"),
  PEER_CERT_ALLOWED_HOSTNAME(
      "peer-cert-allowed-hostname",
      "",
      "hosts, separated by commas, of which a peer's certificate must have one; empty for any"),
  PEER_AUTO_TLS(
      "peer-auto-tls",
      "false",
      "true shows peers a self-signed certificate, and checks none of theirs, if neither tls nor peer-cert-file is set; true or false"),
  PEER_IDENTITY(
      "peer-identity",
      "uri",
      "what a peer that connects must show: a certificate with its member's URI, one with its member's host, any of the CA, or nothing; uri, host, ca or none"),
  TLS_MIN_VERSION(
      "tls-min-version", "TLS1.3", "oldest version of TLS on all ports; TLS1.2 or TLS1.3"),
  TLS_MAX_VERSION(
      "tls-max-version", "TLS1.3", "newest version of TLS on all ports; TLS1.2 or TLS1.3"),
  CIPHER_SUITES(
      "cipher-suites",
      "",
      "cipher suites of TLS 1.2 as Go names them, separated by commas; empty for all with ECDHE and either AES-GCM or ChaCha20"),
  INSECURE(
      "insecure",
      "false",
      "true lets a node without tls listen on addresses that other machines can reach: anyone"
          + " who can reach them can read and change all data; true or false"),
  AUDIT(
      "audit",
      "refusals",
      "what the audit log in the folder of data records: refusals (those by fences and roles, and"
          + " all acts of administrators), writes as well, or all; refusals, writes or all"),
  AUDIT_HASH_KEYS(
      "audit-hash-keys",
      "false",
      "true makes the audit log show the SHA-256 of keys and names instead of them; true or false"),
  TRACE_TO(
      "trace-to",
      "",
      "address of a collector that takes traces as OTLP over HTTP, for example"
          + " http://collector:4318; empty for none"),
  TRACE_HEADERS(
      "trace-headers",
      "",
      "headers of the requests to the collector, as name=value,name=value with percent-encoded"
          + " values; empty for none"),
  TRACE_PERCENT(
      "trace-percent",
      "0",
      "how many calls to trace, in percent, if their client does not say whether it traces them; 0"
          + " to 100"),
  LOG_FORMAT("log-format", "text", "text or json"),
  LOG_LEVEL("log-level", "info", "error, warn, info or debug");

  private final String key;
  private final @Nullable String standard;
  private final String description;

  ConfigKey(String key, @Nullable String standard, String description) {
    this.key = key;
    this.standard = standard;
    this.description = description;
  }

  /** The name in a file; with two dashes before it, the flag. */
  public String key() {
    return key;
  }

  /** The name in the environment. */
  public String environmentName() {
    return "PALISADE_" + key.toUpperCase(Locale.ROOT).replace('-', '_');
  }

  /** The default; null if the setting is required. */
  public @Nullable String standard() {
    return standard;
  }

  public String description() {
    return description;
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
    ConfigKey nearest = NODE_ID;
    for (ConfigKey each : List.of(values())) {
      if (distance(each.key, name) < distance(nearest.key, name)) {
        nearest = each;
      }
    }
    return nearest;
  }

  /** Levenshtein's distance. */
  private static int distance(String left, String right) {
    int[] row = new int[right.length() + 1];
    for (int j = 0; j <= right.length(); j++) {
      row[j] = j;
    }
    for (int i = 1; i <= left.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= right.length(); j++) {
        int replaced = diagonal + (left.charAt(i - 1) == right.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(replaced, Math.min(row[j], row[j - 1]) + 1);
      }
    }
    return row[right.length()];
  }
}
