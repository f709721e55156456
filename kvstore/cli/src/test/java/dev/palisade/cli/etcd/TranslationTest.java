package dev.palisade.cli.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.palisade.kv.server.Bootstrap;
import dev.palisade.kv.server.bootstrap.InitialCluster;
import dev.palisade.kv.server.config.BackupSettings;
import dev.palisade.kv.server.config.MemberEndpoints;
import dev.palisade.kv.server.config.ServerConfig;
import dev.palisade.kv.server.etcd.EtcdServices;
import dev.palisade.kv.server.memory.ProcessMemory;
import dev.palisade.raft.MemberAddress;
import dev.palisade.raft.NodeId;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TranslationTest {
  private static final String HTTPS =
      "--listen-client-urls=https://127.0.0.1:1 --advertise-client-urls=https://a:1 --cert-file=c --key-file=k";
  private static final String PEERS =
      "--listen-peer-urls=https://127.0.0.1:2 --peer-cert-file=pc --peer-key-file=pk";

  @TempDir private Path folder = Path.of("");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          -- | listen-etcd=http://localhost:2379 listen-peers=http://localhost:2380 bcrypt-cost=10 etcd-snapshot-format=etcd
          -- | max-state-bytes=0 keep-revisions=100000 election-timeout-millis=300
          -max-txn-ops 200 --max-txn-ops=0x100 | max-txn-ops=256
          --max-txn-ops 0400 --max-request-bytes=2_000_000 | max-txn-ops=256 max-request-bytes=2000000
          --max-request-bytes=33554432 --max-txn-ops=1 | max-request-bytes=10485760 max-txn-ops=128
          --pre-vote --debug=F --log-level fatal --log-format=json | log-level=error log-format=json
          --heartbeat-interval=200 | election-timeout-millis=1000 heartbeat-millis=200
          --quota-backend-bytes -1 | max-state-bytes=0 etcd-quota=false
          --auto-compaction-mode=revision | keep-seconds=-1
          -- | keep-seconds=-1 cut-history=
          PALISADE_KEEP_SECONDS=600 | keep-seconds=600
          PALISADE_KEEP_REVISIONS=50 | keep-revisions=50 keep-seconds=
          --auto-compaction-retention=1 | cut-history=false
          PALISADE_CUT_HISTORY=true --auto-compaction-retention=1 | cut-history=true
          --quota-backend-bytes 9000 | max-state-bytes=9000 etcd-quota=true
          PALISADE_MAX_STATE_BYTES=9000 | max-state-bytes=9000 etcd-quota=false
          --auto-compaction-retention=0 | keep-revisions=0
          --auto-compaction-retention=1h0.5m | keep-seconds=7590 keep-revisions=363
          --auto-compaction-retention=5s | keep-seconds=11 keep-revisions=1 keep-sum=false
          --auto-compaction-mode=revision --auto-compaction-retention=50 | keep-revisions=50 keep-seconds=300 keep-sum=true
          --auto-compaction-mode=revision --auto-compaction-retention=0 | keep-revisions=0
          --auto-compaction-mode=revision --auto-compaction-retention=5m | keep-revisions=300000000000
          --experimental-watch-progress-notify-interval=1.5s | watch-progress-millis=1500
          --enable-v2=False --proxy=off --auth-token=simple --host-whitelist=* --discovery= | insecure=true
          --auth-token=jwt,priv-key=k,sign-method=RS512,ttl=10m | login-seconds=600
          --auth-token=jwt,priv-key=k,ttl=0 | login-seconds=1
          --auth-token=jwt,priv-key=k --auth-token-ttl=60 | login-seconds=300
          ETCD_LOG_LEVEL= --log-level=warn | log-level=warn
          PALISADE_LOG_LEVEL=debug --log-level=warn | log-level=warn
          PALISADE_BACKUP_TO=/backups PALISADE_BCRYPT_COST=12 PALISADE_TLS=x | backup-to=/backups bcrypt-cost=12 tls=
          --cert-file=c --key-file=k --client-cert-auth | cert-file=
          HTTPS | allow-anonymous-clients=true require-client-certificate=false tls-min-version=TLS1.2 peer-cert-file=
          HTTPS --trusted-ca-file=ca | allow-anonymous-clients=false require-client-certificate=true common-name-is-user=false
          HTTPS --trusted-ca-file=ca --client-cert-auth | require-client-certificate=true common-name-is-user=true
          HTTPS --auto-tls --tls-min-version=TLS1.3 | auto-tls=false tls-min-version=TLS1.3
          PEERS | peer-identity=none cert-file=
          PEERS --peer-trusted-ca-file=ca --peer-cert-allowed-cn=a,b | peer-identity=host peer-cert-allowed-cn=a,b
          PEERS --peer-trusted-ca-file=ca --experimental-peer-skip-client-san-verification | peer-identity=ca
          --listen-peer-urls=https://[::1]:2 --peer-auto-tls | peer-auto-tls=true peer-identity=none listen-peers=https://[::1]:2
          PEERS --initial-advertise-peer-urls=http://a:2 | listen-peers=https://127.0.0.1:2
          --listen-peer-urls=http://a:1,https://a:2 --peer-auto-tls | listen-peers=http://a:1,https://a:2
          --peer-cert-file=c --peer-key-file=k --peer-trusted-ca-file=ca | peer-cert-file=c peer-identity=host
          --peer-cert-file=c --peer-key-file=k --peer-client-cert-auth | peer-cert-file=
          PALISADE_PEER_AUTO_TLS=true PALISADE_PEER_IDENTITY=none | listen-peers=localhost:2380
          """)
  void flagsBecomeSettings(String line, String settings) throws IOException {
    assertThat(settingsOf(line)).contains(settings.split(" "));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          --nmae=a | unknown flag --nmae
          --experimental-name=a | unknown flag --experimental-name
          --backup-to=/b | as the variable PALISADE_BACKUP_TO
          --name | flag --name needs a value
          --client-cert-auth= | flag --client-cert-auth needs a value
          --client-cert-auth false | write a switch as --FLAG=false
          --client-cert-auth=yes | expected true or false
          grpc-proxy start | has no grpc-proxy
          ETCD_NAME=a --name=a | variable ETCD_NAME conflicts with flag --name
          ETCD_QUOTA_BACKEND_BYTES=8G | invalid value '8G' of variable ETCD_QUOTA_BACKEND_BYTES
          ETCD_ELECTION_TIMEOUT=70000 | (from variable ETCD_ELECTION_TIMEOUT) is not within
          --auto-compaction-retention=1d | expected a time
          --auto-compaction-mode=revision --auto-compaction-retention=1d | expected a time
          --listen-client-urls=http://127.0.0.1:1 | needs advertise-client-urls
          --listen-peer-urls=unix://a:1 --initial-cluster=default=unix://a:1,b=unix://b:1 | but peers use TCP
          --listen-client-urls=tcp://a:0 | expected http://HOST:PORT
          --listen-metrics-urls=https://127.0.0.1:1 | give --cert-file
          --initial-advertise-peer-urls=https://a:1 | put an https URL into --listen-peer-urls
          --listen-peer-urls=http://a:1,https://a:1 --peer-auto-tls | give each a port of its own
          HTTPS --client-cert-auth | give --trusted-ca-file
          PEERS --peer-client-cert-auth | give --peer-trusted-ca-file
          PEERS --peer-cert-allowed-cn=a | peer-cert-allowed-cn
          --auth-token=jwt,pub-key=k | cannot honour flag --auth-token
          --auth-token=jwt,priv-key=k,ttl=5 | invalid value '5' of ttl in flag --auth-token
          --auth-token=jwt,priv-key | expected simple, or jwt
          --auth-token=signed | expected simple, or jwt
          --auth-token-ttl=60 | a login lasts 300 s
          --host-whitelist=a | cannot honour flag --host-whitelist
          --enable-grpc-gateway=0 | cannot honour flag --enable-grpc-gateway
          --discovery-srv=example.com | list the members in initial-cluster
          --experimental-enable-v2v3=/a | no v2 API
          """)
  void whatCannotBeHonouredIsRefusedWithTheReason(String line, String reason) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> settingsOf(line))
        .withMessageContaining(reason);
  }

  @ParameterizedTest
  @CsvSource({"unix://etcd.unix:1,none", "http://127.0.0.1:0,http://127.0.0.1:0"})
  void aSoleMemberNeedsNoUrlThatPeersCanDial(String url, String listen) throws IOException {
    Translation flags =
        translate(
            "--listen-peer-urls=%1$s --initial-advertise-peer-urls=%1$s --initial-cluster=default=%1$s"
                .formatted(url));

    assertThat(flags.settings()).containsEntry("listen-peers", listen);
    assertThat(flags.initialCluster().initialCluster()).isEqualTo("default=http://localhost:2380");
  }

  @ParameterizedTest
  @ValueSource(strings = {"member/snap/db", "log/segment"})
  void discoveryIsIgnoredBesideData(String file) throws IOException {
    String line = "--discovery=https://discovery.example/a --data-dir=d";
    Files.createDirectories(folder.resolve("d"));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> settingsOf(line))
        .withMessageContaining("there is no discovery");

    Files.createDirectories(folder.resolve("d").resolve(file).getParent());
    Files.writeString(folder.resolve("d").resolve(file), "data");

    assertThat(settingsOf(line)).contains("data=" + folder.resolve("d"));
    assertThat(translate(line).warnings()).singleElement().asString().contains("--discovery");
  }

  @Test
  void onlyATrueFlagForcesANewCluster() throws IOException {
    assertThat(translate("--force-new-cluster").initialCluster().forcesNew()).isTrue();
    assertThat(translate("ETCD_FORCE_NEW_CLUSTER=false").initialCluster().forcesNew()).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --listen-peer-urls=http://0.0.0.0:7 | | http://192.0.2.1:7 http://localhost:2379
          --listen-client-urls=https://0.0.0.0:7 | | http://localhost:2380 https://192.0.2.1:7
          --listen-peer-urls=http://0.0.0.0:0 | | http://localhost:2380 http://localhost:2379
          --listen-peer-urls=http://127.0.0.1:7 | | http://localhost:2380 http://localhost:2379
          --listen-peer-urls=http://0.0.0.0:7 | http://127.0.0.9:7 | http://127.0.0.9:7 http://localhost:2379
          --listen-peer-urls=http://0.0.0.0:7 | http://127.0.0.9:8 | http://localhost:2380 http://localhost:2379
          --listen-peer-urls=http://0.0.0.0:7 | http://203.0.113.9:7 | http://localhost:2380 http://localhost:2379
          """)
  void aMemberOnTheWildcardAdvertisesItsOwnMachine(
      String flag, @Nullable String listed, String expected) throws IOException {
    AdvertisedUrls urls =
        AdvertisedUrls.of(
            GivenFlags.read(List.of(flag), Map.of(), folder),
            Stream.ofNullable(listed).toList(),
            () -> Optional.of("192.0.2.1"));

    assertThat(urls.peers().text() + " " + urls.clients().text()).isEqualTo(expected);
  }

  @Test
  void theDefaultRouteWithTheLowestMetricNamesTheInterface() {
    assertThat(
            OwnAddresses.defaultInterfaceIn(
                List.of(
                    "Iface Destination Gateway Flags RefCnt Use Metric Mask",
                    "tun0 00000000 0100080A 0003 0 0 0 00000080",
                    "wlan0 00000000 0100A8C0 0003 0 0 600 00000000",
                    "eth0 00000000 010200C0 0003 0 0 100 00000000")))
        .contains("eth0");
  }

  @Test
  void theFlagForV2OnlyGetsAWarning() throws IOException {
    assertThat(settingsOf("ETCD_ENABLE_V2=True")).isEqualTo(settingsOf("--"));
    assertThat(translate("ETCD_ENABLE_V2=True").warnings())
        .singleElement()
        .asString()
        .contains("no v2 API");
    assertThat(translate("--enable-v2=false").warnings()).isEmpty();
  }

  @Test
  void everyFlagHasOneTreatment() {
    assertThat(EtcdFlags.all().flatMap(flag -> flag.spellings().stream())).doesNotHaveDuplicates();
  }

  @Test
  void theUnitOfDebianFoundsAClusterOfOne() throws IOException {
    Translation debian = translate("ETCD_NAME=db1 ETCD_DATA_DIR=/var/lib/etcd/default");

    assertThat(debian.initialCluster())
        .isEqualTo(
            new InitialCluster(
                "db1",
                "db1=http://localhost:2380",
                false,
                "etcd-cluster",
                List.of("http://localhost:2380"),
                List.of("http://localhost:2379")));
    assertThat(debian.settings()).containsEntry("data", "/var/lib/etcd/default");
    assertThat(debian.warnings()).isEmpty();
  }

  @Test
  void aPlainClientUrlMayNameAServiceOfCompose() throws IOException {
    Translation flags = translate("--advertise-client-urls=http://my_etcd:4001");
    InitialCluster initial = flags.initialCluster();
    var own = new MemberEndpoints(new NodeId(1), initial.ownAt(initial.advertisedPeerUrls()));

    ServerConfig config =
        flags.config(
            Map.of(
                "cluster-id", "1", "node-id", "1", "members", MemberEndpoints.format(List.of(own))),
            ProcessMemory.STANDARD);

    assertThat(EtcdServices.urlOf(config)).isEqualTo("http://my_etcd:4001");
    assertThat(config.own().address())
        .isEqualTo(new MemberAddress("localhost:2380", "localhost:4001", own.address().profile()));
  }

  @Test
  void theVariablesOfKubesprayNeedNoChange() throws IOException {
    String variables =
        """
        ETCD_NAME=etcd2 ETCD_PROXY=off ETCD_METRICS=basic ETCD_LOG_LEVEL=info ETCDCTL_CACERT=ca
        ETCD_ELECTION_TIMEOUT=5000 ETCD_HEARTBEAT_INTERVAL=250 ETCD_AUTO_COMPACTION_RETENTION=8
        ETCD_QUOTA_BACKEND_BYTES=2147483648 ETCD_MAX_SNAPSHOTS=5 ETCD_MAX_WALS=5
        ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK=True ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL=5s
        ETCD_LISTEN_CLIENT_URLS=https://192.0.2.2:2379,https://127.0.0.1:2379
        ETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.2:2379 ETCD_LISTEN_PEER_URLS=https://192.0.2.2:2380
        ETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.2:2380 ETCD_INITIAL_CLUSTER_STATE=existing
        ETCD_CERT_FILE=c ETCD_KEY_FILE=k ETCD_TRUSTED_CA_FILE=ca ETCD_CLIENT_CERT_AUTH=true
        ETCD_PEER_CERT_FILE=c ETCD_PEER_KEY_FILE=k ETCD_PEER_TRUSTED_CA_FILE=ca ETCD_PEER_CLIENT_CERT_AUTH=True
        ETCD_CIPHER_SUITES=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305
        """;

    assertThat(settingsOf(variables))
        .contains(
            "election-timeout-millis=5000",
            "heartbeat-millis=250",
            "disk-deadline-millis=10000",
            "keep-seconds=32760",
            "max-state-bytes=2147483648",
            "peer-identity=host");
    assertThat(translate(variables).initialCluster().isExisting()).isTrue();
    assertThat(translate(variables).ignored()).hasSize(4);
    assertThat(translate(variables).warnings()).isEmpty();
  }

  @Test
  void aWarningSaysThatTokensAreNoJwts() throws IOException {
    assertThat(translate("--auth-token=jwt,priv-key=k,ttl=1h").warnings())
        .anyMatch(each -> each.contains("a token of Palisade, which ends after 3600 s"));
  }

  @Test
  void whatIsNotUsedAsGivenIsReportedWithoutSecrets() throws IOException {
    Translation flags =
        translate(
            "ETCD_ROOT_PASSWORD=secret ETCD_VERSION=3 PALISADE_DATA=x --discovery-password=secret --max-txn-ops=1 --cert-file=c --auth-token-ttl=900");

    assertThat(flags.warnings() + " " + flags.ignored())
        .contains(
            "ETCD_ROOT_PASSWORD, ETCD_VERSION",
            "PALISADE_DATA",
            "--discovery-password",
            "using 128",
            "ignoring cert-file",
            "--auth-token-ttl")
        .doesNotContain("secret");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16"})
  void aFileReplacesFlagsAndVariables(String charset) throws IOException {
    Files.writeString(
        folder.resolve("etcd.yml"),
        """
        ---
        Name: 'no' # a comment
        wal-dir:
        proxy: off
        quota-backend-bytes: 8.589934592e+09
        experimental-watch-progress-notify-interval: 2000000000
        log-outputs: [stderr]
        listen-client-urls: >
          https://127.0.0.1:1,
          http://127.0.0.1:3
        listen-peer-urls: https://127.0.0.1:2
        socket-options: {reuse-port: true}
        client-transport-security: &tls
          ca-file:
          cert-file: c
          key-file: k
          trusted-ca-file: ca
          client-cert-auth: yes
        peer-transport-security:
          <<: *tls
          key-file: pk
          allowed-cn: [a, b]
          skip-client-san-verification: true
        ---
        """
            .replace("\n", "\r\n"),
        Charset.forName(charset));
    String line = "ETCD_CONFIG_FILE=etcd.yml ETCD_NAME=a --name=b --log-level=debug";

    assertThat(settingsOf(line))
        .contains(
            "data=" + folder.resolve("no.etcd"),
            "max-state-bytes=8589934592",
            "watch-progress-millis=2000",
            "log-level=info",
            "listen-etcd=https://127.0.0.1:1,http://127.0.0.1:3",
            "common-name-is-user=true",
            "etcd-certificates=true",
            "peer-cert-file=c",
            "peer-key-file=pk",
            "peer-identity=ca",
            "peer-cert-allowed-cn=a,b");
    assertThat(translate(line).warnings())
        .singleElement()
        .asString()
        .contains("replaces flag --log-level");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          ETCD_NAME=a | line 1; expected lines of the form KEY: VALUE
          name: a\\ndata_dir: d | unknown key 'data_dir' in
          name: a\\n\\tdata-dir: d | etcd.yml, line 2:
          name: a\\n---\\nname: b | line 3; expected one document
          name: {a: b} | expected a single value
          name: &loop [*loop] | expected a single value
          &loop {<<: *loop, name: a} | not from within
          name: !!java.io.File [a] | invalid YAML
          client-cert-auth: true | move it below client-transport-security
          client-transport-security: {data-dir: d} | move it to the top level
          peer-transport-security: {allowed-cns: a} | unknown key 'allowed-cns'
          discovery-config: {token: a} | there is no discovery
          """)
  void aFaultInTheFileIsNamed(String text, String reason) throws IOException {
    Files.writeString(folder.resolve("etcd.yml"), text.translateEscapes());

    assertThatIllegalArgumentException()
        .isThrownBy(() -> settingsOf("--config-file etcd.yml"))
        .withMessageContaining(reason);
  }

  @ParameterizedTest
  @CsvSource({"'', false", "PALISADE_INSECURE=true, true"})
  void onlyTheOperatorAllowsABucketWithoutTls(String variable, boolean isAllowed)
      throws IOException {
    Translation flags = translate("PALISADE_BACKUP_TO=s3://bucket " + variable);

    assertThat(Bootstrap.provisional(ids -> flags.config(ids, ProcessMemory.STANDARD)).backup())
        .returns(isAllowed, BackupSettings::isInsecure);
  }

  @Test
  void anEmptyFileGetsAWarning() throws IOException {
    Files.createFile(folder.resolve("etcd.yml"));

    assertThat(translate("--config-file etcd.yml").warnings())
        .singleElement()
        .asString()
        .contains("is empty");
  }

  @Test
  void aHugeFileIsNotRead() throws IOException {
    Files.writeString(folder.resolve("db"), "#".repeat(2 << 20));

    assertThatIOException()
        .isThrownBy(() -> translate("--config-file db"))
        .withMessageContaining("larger than 1 MiB");
  }

  private List<String> settingsOf(String line) throws IOException {
    Translation flags = translate(line);
    return Bootstrap.provisional(ids -> flags.config(ids, ProcessMemory.STANDARD))
        .shown()
        .lines()
        .toList();
  }

  /** As in a shell, words such as {@code NAME=value} are variables. */
  private Translation translate(String line) throws IOException {
    Map<String, String> variables = new TreeMap<>();
    List<String> words = new ArrayList<>();
    for (String word :
        line.replace("HTTPS", HTTPS).replace("PEERS", PEERS).strip().split("\\s+", -1)) {
      if (word.matches("[A-Z0-9_]+=.*")) {
        variables.put(word.split("=", 2)[0], word.split("=", 2)[1]);
      } else {
        words.add(word);
      }
    }
    return new Translation(GivenFlags.read(words, variables, folder), variables, folder);
  }
}
