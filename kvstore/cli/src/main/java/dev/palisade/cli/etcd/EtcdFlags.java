package dev.palisade.cli.etcd;

import static dev.palisade.cli.etcd.EtcdFlag.flag;
import static dev.palisade.cli.etcd.EtcdFlag.toggle;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What becomes of each flag of etcd 3.4 to 3.6. docs/reference/etcd-flags.md is generated from it.
 */
public final class EtcdFlags {
  /**
   * Flags that are treated alike.
   *
   * @param text what they do, or why they do nothing; in Markdown
   * @param harmless the value with which a refused flag asks for nothing; empty for none
   */
  public record Row(String text, List<EtcdFlag> flags, String harmless) {
    private Row unless(String value) {
      return new Row(text, flags, value);
    }

    public String plainText() {
      return text.replace("`", "");
    }
  }

  public static final List<Row> TRANSLATED =
      List.of(
          row(
              "A YAML file that replaces all other flags and `ETCD_` variables.",
              flag("config-file")),
          row("The member's name; `default` unless given.", flag("name")),
          row("Sets `data`; NAME.etcd unless given.", flag("data-dir")),
          row(
              "Where etcd's log is read from. Palisade's own log lies in the data folder.",
              flag("wal-dir")),
          row(
              "Set `listen-etcd`; http://localhost:2379 unless given. Each URL serves gRPC, JSON and the native API. It may have port 0, or be a Unix socket.",
              flag("listen-client-urls"),
              flag("listen-client-http-urls")),
          row(
              "Sets `advertise-etcd`; http://localhost:2379 unless given, or the machine's address if the node listens on 0.0.0.0.",
              flag("advertise-client-urls")),
          row(
              "Gets a warning. Calls of the v2 API fail with 404 and the reason, and a folder with its keys is refused.",
              toggle("enable-v2")),
          row("Sets `listen-metrics`.", flag("listen-metrics-urls")),
          row(
              "Where the node listens for peers, and where they reach it; http://localhost:2380 unless given. Each port has its own scheme, so [peers can move to TLS one by one](../etcd/peer-tls.md).",
              flag("listen-peer-urls"),
              flag("initial-advertise-peer-urls")),
          row(
              "Say which cluster a node with an empty folder founds or joins.",
              flag("initial-cluster"),
              flag("initial-cluster-state"),
              flag("initial-cluster-token")),
          row(
              "Makes this member a new cluster of one, as `palisade recover` does. Stop all other members first. It acts again only after a start without it.",
              toggle("force-new-cluster")),
          row(
              "The settings of the same names, for the https URLs of clients. With a CA, every client needs a certificate; without one, TLS only encrypts.",
              flag("cert-file"),
              flag("key-file"),
              flag("trusted-ca-file"),
              flag("client-cert-file"),
              flag("client-key-file"),
              flag("client-crl-file"),
              flag("client-cert-allowed-hostname"),
              toggle("auto-tls")),
          row(
              "The common name of a client's certificate is its user. Needs a CA.",
              toggle("client-cert-auth")),
          row(
              "The settings of the same names. They apply to this node's https ports for peers, and to the https peers that it dials.",
              flag("peer-cert-file"),
              flag("peer-key-file"),
              flag("peer-trusted-ca-file"),
              flag("peer-client-cert-file"),
              flag("peer-client-key-file"),
              flag("peer-crl-file"),
              flag("peer-cert-allowed-cn"),
              flag("peer-cert-allowed-hostname"),
              toggle("peer-auto-tls")),
          row(
              "Set `peer-identity`: `host` with a CA for peers, `ca` if names are not verified, and `none` without a CA.",
              toggle("peer-client-cert-auth"),
              toggle("peer-skip-client-san-verification").experimental()),
          row(
              "The settings of the same names. TLS 1.2 is allowed unless they exclude it.",
              flag("cipher-suites"),
              flag("tls-min-version"),
              flag("tls-max-version")),
          row("The setting of the same name; 10 unless given.", flag("bcrypt-cost")),
          row(
              "With `jwt`, its `ttl` sets `login-seconds`, by default to 300. Logins get Palisade's own tokens, so the keys are not used, and a warning says so. `jwt` without `priv-key` is refused.",
              flag("auth-token")),
          row(
              "Without `jwt`, a login lasts 300 s after its last use. A shorter time is refused, and a longer one gets a warning.",
              flag("auth-token-ttl")),
          row(
              "Set `election-timeout-millis` and `heartbeat-millis`; if only one is given, the other has etcd's default. `disk-deadline-millis` grows to two election timeouts.",
              flag("election-timeout"),
              flag("heartbeat-interval")),
          row(
              "Sets `max-state-bytes` and `etcd-quota`, so it counts keys, values and history, as in etcd. Unless it is above 0, only the disk is a limit.",
              flag("quota-backend-bytes")),
          row(
              "A node always keeps what etcd has just before it compacts. A number of revisions sets `keep-revisions`, counted from five minutes ago. A time sets `keep-seconds` to 2.1 times as much, but at most 66 minutes more; one revision for each 10 s of the retention, up to 1,000, stays in any case. 0 keeps everything. Without a retention, nodes keep everything too, but cut the history and warn when they run short of room (`keep-seconds=-1`).",
              flag("auto-compaction-retention"),
              flag("auto-compaction-mode")),
          row(
              "The settings of the same names. A value outside their range becomes the nearest allowed one, with a warning.",
              flag("max-request-bytes"),
              flag("max-txn-ops")),
          row(
              "Sets `watch-progress-millis`; 5 s unless given.",
              flag("watch-progress-notify-interval").experimental()),
          row(
              "Set `log-level` and `log-format`. The log is text unless the format is `json`, and has Palisade's messages and fields.",
              flag("log-level"),
              toggle("debug"),
              flag("log-format")));

  public static final List<Row> IGNORED =
      List.of(
          row(
              "snapshots follow `snapshot-log-bytes`",
              flag("snapshot-count"),
              flag("snapshot-catchup-entries").experimental(),
              flag("max-snapshots"),
              flag("max-wals")),
          row(
              "the store is RocksDB, not bbolt",
              flag("backend-batch-interval"),
              flag("backend-batch-limit"),
              flag("backend-bbolt-freelist-type").experimental(),
              flag("bootstrap-defrag-threshold-megabytes").experimental(),
              flag("compaction-batch-limit").experimental(),
              flag("compaction-sleep-interval").experimental(),
              toggle("memory-mlock").experimental(),
              toggle("experimental-stop-grpc-service-on-defrag"),
              toggle("experimental-txn-mode-write-with-shared-buffer")),
          row("every write is synced", toggle("unsafe-no-fsync")),
          row(
              "the rules for elections and members are fixed",
              toggle("pre-vote"),
              toggle("initial-election-tick-advance"),
              toggle("strict-reconfig-check"),
              flag("max-learners").experimental()),
          row(
              "the leader compares all states every `compare-states-seconds`",
              toggle("experimental-initial-corrupt-check"),
              flag("corrupt-check-time").experimental(),
              toggle("experimental-compact-hash-check-enabled"),
              flag("compact-hash-check-time").experimental()),
          row(
              "the rules for leases are fixed",
              toggle("experimental-enable-lease-checkpoint"),
              toggle("experimental-enable-lease-checkpoint-persist")),
          row(
              "features follow the cluster's feature level",
              flag("feature-gates"),
              flag("downgrade-check-time").experimental()),
          row(
              "the options of connections are fixed",
              flag("grpc-keepalive-min-time"),
              flag("grpc-keepalive-interval"),
              flag("grpc-keepalive-timeout"),
              flag("raft-read-timeout"),
              flag("raft-write-timeout"),
              toggle("socket-reuse-port"),
              toggle("socket-reuse-address"),
              toggle("experimental-set-member-localaddr")),
          row("`max-open-calls` limits streams", flag("max-concurrent-streams")),
          row("calls from web pages are always refused", flag("cors")),
          row("each start makes new self-signed certificates", flag("self-signed-cert-validity")),
          row(
              "the log goes to standard output",
              flag("logger"),
              flag("log-outputs"),
              flag("log-output"),
              flag("log-package-levels"),
              toggle("enable-log-rotation"),
              flag("log-rotation-config-json")),
          row(
              "metrics and diagnostics are always on",
              flag("metrics"),
              toggle("enable-pprof"),
              flag("warning-apply-duration").experimental(),
              flag("warning-unary-request-duration").experimental()),
          row(
              "traces go to `trace-to`, as OTLP over HTTP",
              toggle("enable-distributed-tracing").experimental(),
              flag("distributed-tracing-address").experimental(),
              flag("distributed-tracing-service-name").experimental(),
              flag("distributed-tracing-instance-id").experimental(),
              flag("distributed-tracing-sampling-rate").experimental()),
          row(
              "there is no v2 API",
              flag("v2-deprecation"),
              flag("proxy-failure-wait"),
              flag("proxy-refresh-interval"),
              flag("proxy-dial-timeout"),
              flag("proxy-write-timeout"),
              flag("proxy-read-timeout")),
          row(
              "there is no discovery",
              flag("discovery-fallback"),
              flag("discovery-proxy"),
              flag("discovery-srv-name"),
              flag("discovery-dial-timeout"),
              flag("discovery-request-timeout"),
              flag("discovery-keepalive-time"),
              flag("discovery-keepalive-timeout"),
              toggle("discovery-insecure-transport"),
              toggle("discovery-insecure-skip-tls-verify"),
              flag("discovery-cert"),
              flag("discovery-key"),
              flag("discovery-cacert"),
              flag("discovery-user"),
              flag("discovery-password")),
          row(
              "etcd ignores it too",
              toggle("cluster-active-size"),
              toggle("cluster-remove-delay"),
              toggle("cluster-sync-interval"),
              toggle("force"),
              toggle("max-result-buffer"),
              toggle("max-retry-attempts"),
              toggle("peer-heartbeat-interval"),
              toggle("peer-election-timeout"),
              toggle("retry-interval"),
              toggle("snapshot"),
              toggle("v"),
              toggle("vv")));

  /** As in etcd, these matter only to a member with an empty folder. */
  static final Row DISCOVERY =
      row(
          "there is no discovery; list the members in `initial-cluster` instead. A member whose folder has data ignores the flag",
          flag("discovery"),
          flag("discovery-srv"),
          flag("discovery-endpoints"),
          flag("discovery-token"));

  public static final List<Row> REFUSED =
      List.of(
          DISCOVERY,
          row(
              "there is no v2 API; remove the flag if no client needs it",
              flag("experimental-enable-v2v3")),
          row("there is no proxy; give clients the URLs of the members", flag("proxy"))
              .unless("off"),
          row(
                  "the header Host is not checked; remove the flag, since calls from web pages are always refused",
                  flag("host-whitelist"))
              .unless("*"),
          row(
                  "JSON is always served, with the same rights as gRPC; remove the flag",
                  toggle("enable-grpc-gateway"))
              .unless("true"),
          row(
              "etcd does not read that file; use `config-file`, and variables for Palisade's own settings",
              flag("config")));

  private EtcdFlags() {}

  public static Stream<EtcdFlag> all() {
    return Stream.of(TRANSLATED, IGNORED, REFUSED)
        .flatMap(List::stream)
        .flatMap(row -> row.flags().stream());
  }

  static Optional<EtcdFlag> spelled(String spelling) {
    return all().filter(flag -> flag.spellings().contains(spelling)).findFirst();
  }

  private static Row row(String text, EtcdFlag... flags) {
    return new Row(text, List.of(flags), "");
  }
}
