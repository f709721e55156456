package dev.palisade.system.commands;

import static dev.palisade.cli.Run.ok;
import static dev.palisade.system.differential.RealEtcd.etcdctl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import dev.palisade.cli.Run;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.nodes.LocalClusterStart;
import dev.palisade.cli.output.HlcText;
import dev.palisade.client.Bytes;
import dev.palisade.client.FenceToken;
import dev.palisade.client.KeyRange;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.RangeQuery;
import dev.palisade.harness.internal.programs.Programs;
import dev.palisade.kv.state.command.RequestLimits;
import dev.palisade.proto.etcd.KVGrpc;
import dev.palisade.proto.etcd.PutRequest;
import dev.palisade.system.ProcessCluster;
import dev.palisade.system.differential.RealEtcd;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Export, import, rewind and the move from etcd, with a real node. */
@Timeout(300)
@Tag("long")
class TransferIT {
  @TempDir static Path folder;
  private static ProcessCluster temporary;
  private static PalisadeClient client;

  @BeforeAll
  static void start() throws Exception {
    temporary = ProcessCluster.create(1);
    temporary.configure("backup-to=" + Files.createDirectory(folder.resolve("archive")));
    client = temporary.start().client();
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> run("health").out().contains("backup: restorable up to"));
  }

  @AfterAll
  static void stop() {
    client.close();
    temporary.close();
  }

  @Test
  void anExportThatFailsAtOncePrintsNothingAndItsImportFails() throws IOException {
    Run failed = run("export", "--at-revision=99999999999999");
    Files.writeString(folder.resolve("failed.jsonl"), failed.out());

    assertThat(failed.exitCode()).isNotZero();
    assertThat(failed.out()).isEmpty();
    assertThat(run("import", "failed.jsonl").exitCode()).isEqualTo(ExitCode.ERROR);
  }

  @Test
  void aRestoreTakesNoTimeAgoBecauseEachNodeWouldGetAnotherState() {
    Run refused =
        run(
            "snapshot",
            "restore",
            "archive",
            "--at-time=1s",
            "--data=ago",
            "--node-id=1",
            "--cluster-id=7",
            "--members=1=127.0.0.1:1,127.0.0.1:2");
    assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(refused.err()).contains("give every node --at-time 2");
    assertThat(folder.resolve("ago")).doesNotExist();
  }

  @Test
  void anyBytesSurviveARoundTrip() throws IOException {
    Random random = new Random(1);
    for (int size : new int[] {0, 1, 300, 700_000, RequestLimits.ORIGINAL.valueBytes()}) {
      byte[] value = new byte[size];
      random.nextBytes(value);
      client
          .txn()
          .whole()
          .thenPut(Bytes.wrap(new byte[] {'b', 0, -1, (byte) (size % 251)}), Bytes.wrap(value))
          .commit();
    }
    client.put("b \"ü\"\n", "😀\r\n\0\\");
    Map<Bytes, Bytes> before = content("b");
    Files.writeString(folder.resolve("b.jsonl"), ok(run("export", "--prefix=b")));
    client.delete(KeyRange.prefix("b"));

    assertThat(ok(run("import", "b.jsonl", "--dry-run"))).isEqualTo("would write 6 keys\n");
    assertThat(content("b")).isEmpty();
    assertThat(ok(run("import", "b.jsonl"))).isEqualTo("wrote 6 keys\n");
    assertThat(content("b")).isEqualTo(before);
  }

  @Test
  void aUserThatMayOnlyWriteImportsItsOwnKeysAndNoOthers(@TempDir Path home) throws IOException {
    Run.Place place = Run.in(home).patient();
    Files.writeString(home.resolve("password"), "secret");
    Files.writeString(home.resolve("login"), "loader:secret");
    Files.writeString(home.resolve("own.jsonl"), lines("own/", 2));
    Files.writeString(home.resolve("other.jsonl"), lines("other/", 2));
    ok(place.palisade("cluster", "up", "--nodes=1", "--secure"));
    try {
      ok(place.palisade("auth", "add", "admin", "--roles=root"));
      ok(place.palisade("auth", "role", "loader", "write keys=own/*", "read keys=other/*"));
      ok(place.palisade("auth", "add", "loader", "--roles=loader", "--password-file=password"));
      ok(place.palisade("auth", "enable"));

      Run own = place.palisade("import", "own.jsonl", "--overwrite", "--login=login");
      Run other = place.palisade("import", "other.jsonl", "--overwrite", "--login=login");

      assertThat(ok(own)).isEqualTo("wrote 2 keys\n");
      assertThat(own.err()).contains("protected prefixes were not checked beforehand");
      assertThat(other.err()).contains("may not write", "nothing was written");
    } finally {
      place.palisade("cluster", "down", "--wipe");
    }
  }

  @Test
  void aBadLineStopsAnImportBeforeItWrites() throws IOException {
    Files.writeString(folder.resolve("c.jsonl"), lines("c/", 5_000) + "{\"key\": \"c\"}\n");

    assertThat(run("import", "c.jsonl").err()).contains("line 5001", "nothing was written");
    assertThat(content("c/")).isEmpty();
  }

  @Test
  void existingKeysStayUnlessTheyAreOverwritten() {
    client.put("d/7", "mine");
    Run.Place pipe =
        Run.in(folder)
            .typing(lines("d/", 300) + "{\"key\":\"d/lock\",\"value\":\"\",\"lease\":\"5\"}");

    assertThat(ok(temporary.run(pipe, "import")))
        .contains("wrote 299 keys", "1 exist", "1 had a lease");
    assertThat(content("d/")).hasSize(300).containsEntry(Bytes.of("d/7"), Bytes.of("mine"));
    ok(temporary.run(pipe, "import", "--overwrite"));
    assertThat(content("d/")).containsEntry(Bytes.of("d/7"), Bytes.of("v"));
  }

  @Test
  void aDumpWithoutValuesEmptiesNothing() throws IOException {
    String keys =
        "{'header':{},'kvs':[{'key':'aS9h'},{'key':'aS9i'},{'key':'aS9j'}],'more':true}"
            .replace('\'', '"');
    Files.writeString(folder.resolve("i.json"), keys);
    client.put("i/b", "precious");

    assertThat(run("import", "i.json", "--overwrite").err())
        .containsSubsequence("more keys", "would empty key 'i/b'", "nothing was written");
    assertThat(content("i/")).hasSize(1);
    assertThat(pipe(keys, "import", "--overwrite").err()).contains("would empty", "wrote 1 keys");
    assertThat(content("i/").values()).containsExactly(Bytes.EMPTY, Bytes.of("precious"));
    ok(run("import", "i.json", "--overwrite", "--allow-empty"));
    assertThat(content("i/").values()).hasSize(3).containsOnly(Bytes.EMPTY);
    ok(run("import", "i.json", "--overwrite"));
    assertThat(pipe("{\"key\":\"i/a\",\"value\":\"v\"}" + keys, "import", "--overwrite").err())
        .contains("would empty key 'i/a'");
  }

  @Test
  void theCheckOfAFileLeavesTheKeysBetweenItsOwnAlone() throws IOException {
    Files.writeString(folder.resolve("o.jsonl"), lines("o/", 3));
    client.put("o/1-between", "mine");

    ok(run("import", "o.jsonl"));
    assertThat(content("o/")).hasSize(4);
    assertThat(client.get("o/2").kv().orElseThrow().version()).isOne();
  }

  @Test
  void aPipeWritesEverythingBeforeItsFirstBadLine() {
    assertThat(pipe(lines("j/", 250) + "{\"key\":\"j/", "import").err())
        .contains("line 251", "cut off", "wrote 250 keys");
    assertThat(content("j/")).hasSize(250);
  }

  @Test
  void anImportThatExceedsAQuotaWritesNothing() throws IOException {
    Files.writeString(folder.resolve("k.jsonl"), lines("k/", 300).repeat(2));
    client.put("k/7", "w");
    client.quotas().set(Bytes.of("k/"), 1_689);

    for (String option : List.of("--dry-run", "--overwrite")) {
      assertThat(run("import", "k.jsonl", option).err())
          .contains("1,690 bytes", "nothing was written");
    }
    assertThat(content("k/")).hasSize(1);
    client.quotas().set(Bytes.of("k/"), 1_690);
    assertThat(ok(run("import", "k.jsonl", "--dry-run"))).contains("would write 299 keys");
    assertThat(ok(run("import", "k.jsonl"))).contains("wrote 299 keys");
  }

  @Test
  void aDryRunMeetsProtectedPrefixesAndChangesNothing() throws IOException {
    Files.writeString(folder.resolve("l.jsonl"), lines("l/", 300));
    client.put("l/7", "mine");
    client.fences().declareExternal("outside", 5);
    client.fences().protect("l/299", "outside");

    assertThat(run("import", "l.jsonl").exitCode()).isEqualTo(ExitCode.FENCED);
    assertThat(run("import", "l.jsonl", "--dry-run", "--fence=outside:4").err()).contains("stale");
    Run dry = run("import", "l.jsonl", "--dry-run", "--overwrite", "--fence=outside:9");
    assertThat(ok(dry)).contains("would write 300 keys", "1 of them");
    assertThat(dry.err()).doesNotContain("warning");
    assertThat(content("l/")).isEqualTo(Map.of(Bytes.of("l/7"), Bytes.of("mine")));
    ok(run("import", "l.jsonl", "--fence=outside:5"));
    assertThat(ok(run("import", "l.jsonl"))).contains("wrote 0 keys");
  }

  @Test
  void aDryRunOfOnlyTheInputNeedsNoToken() {
    client.put("held/1", "mine");
    client.fences().declareExternal("held", 5);
    client.fences().protect("held/", "held");
    String input = lines("held/", 3);

    Run refused = pipe(input, "import", "--dry-run");
    assertThat(refused.exitCode()).isEqualTo(ExitCode.FENCED);
    assertThat(refused.err()).contains("no token", "--input-only");
    assertThat(ok(pipe(input, "import", "--dry-run", "--input-only")))
        .contains("would write 2 keys", "1 existed");
    assertThat(pipe(input + "{", "import", "--dry-run", "--input-only").err())
        .contains("cut off")
        .doesNotContain("--input-only");
    assertThat(pipe(input, "import", "--input-only", "--fence=held:5").exitCode())
        .isEqualTo(ExitCode.USAGE);
    assertThat(content("held/")).hasSize(1);
  }

  @Test
  void aDryRunComparesWithValuesThatFitNoSingleAnswer() {
    IntStream.range(0, 6).forEach(i -> client.put("n/" + i, "x".repeat(1_000_000)));

    assertThat(ok(pipe(lines("n/", 7), "import", "--dry-run")))
        .contains("would write 1 keys", "6 existed");
  }

  @Test
  void aRewindNeedsOnlyTheQuotaOfItsResult() {
    ok(pipe(lines("m/old/", 500), "import"));
    Map<Bytes, Bytes> before = content("m/");
    long needed = client.quotas().set(Bytes.of("m/"), 1_000_000);
    String at = "--at-revision=" + (client.delete(KeyRange.prefix("m/")).revision() - 1);
    ok(pipe(lines("m/z/", 500), "import"));
    client.quotas().set(Bytes.of("m/"), needed - 1);

    assertThat(ok(run("rewind", "m/", at))).contains("--yes would fail", "quota");
    assertThat(run("rewind", "m/", at, "--yes").err()).contains("quota", "nothing was changed");
    assertThat(content("m/z/")).hasSize(500);
    client.quotas().set(Bytes.of("m/"), needed);
    ok(run("rewind", "m/", at, "--yes"));
    assertThat(content("m/")).isEqualTo(before);
  }

  @Test
  void aRewindShowsItsChangesFirstAndRespectsFences() {
    client.put("e/deleted", "1");
    String at = "--at-time=" + HlcText.show(client.put("e/changed", "1").hlc().bits() & ~0xffffL);
    Map<Bytes, Bytes> before = content("e/");
    FenceToken token = client.fences().grant("owner", "me");
    client.delete("e/deleted");
    client.put("e/changed", "2");
    client.put("e/new", "2");
    ok(run("fence", "protect", "e/", "owner"));
    Map<Bytes, Bytes> spoilt = content("e/");

    assertThat(ok(run("rewind", "e/", at)))
        .contains(
            "restore e/deleted",
            "revert  e/changed",
            "delete  e/new",
            "--yes would fail",
            "--fence owner:");
    assertThat(run("rewind", "e/", at, "--yes").exitCode()).isEqualTo(ExitCode.FENCED);
    assertThat(content("e/")).isEqualTo(spoilt);
    ok(run("rewind", "e/", at, "--yes", "--fence=owner:" + token.token()));
    assertThat(content("e/")).isEqualTo(before);
  }

  @Test
  void aRewindBeyondTheHistoryReadsTheArchive() {
    String at = "--at-revision=" + client.put("f/1", "old").revision();
    client.delete("f/1");
    client.compact(client.put("f/2", "new").revision());

    assertThat(run("rewind", "f/", at).err()).contains("--archive");
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(
            () -> ok(run("rewind", "f/", at, "--archive=archive", "--keep-new", "--yes")));
    assertThat(content("f/").values()).containsExactly(Bytes.of("old"), Bytes.of("new"));

    client.put("f/1", "spoilt");
    client.put("f/10", "stays");
    assertThat(ok(run("rewind", "f/", "--exact", at, "--archive=archive", "--yes")))
        .contains("changed 0 keys");
    ok(run("rewind", "f/1", "--exact", at, "--archive=archive", "--yes"));
    assertThat(content("f/1").values()).containsExactly(Bytes.of("old"), Bytes.of("stays"));
  }

  @Test
  @Tag("slow")
  void anArchiveThatSomebodyEmptiedBeginsAgain() throws IOException {
    Path archive = folder.resolve("archive");
    Files.move(archive, folder.resolve("lost"));
    Files.createDirectory(archive);

    Awaitility.await()
        .atMost(Duration.ofSeconds(120))
        .pollInterval(Duration.ofSeconds(1))
        .until(
            () ->
                client.put("h", "").revision() > 0
                    && run("snapshot", "verify", "archive").exitCode() == ExitCode.OK);
  }

  @Test
  void keysOfEtcdKeepTheirRevisionsAndLeases() throws Exception {
    assumeTrue(Programs.find("etcdctl").isPresent(), "etcdctl is not installed");
    try (RealEtcd etcd = new RealEtcd(folder);
        ProcessCluster moved = ProcessCluster.create(1)) {
      String old = etcd.address();
      String lease = etcdctl(old, "lease", "grant", "600").split(" ", -1)[1];
      etcdctl(old, "put", "g/leased", "1", "--lease=" + lease);
      etcdctl(old, "put", "g/twice", "1");
      etcdctl(old, "put", "g/twice", "");
      etcdctl(old, "put", "g".repeat(5_000), "1");
      assertThat(run("snapshot", "from-etcd", "etcd.backup", "--etcd=" + old).err())
          .contains("5,000 bytes", "nothing was saved");
      etcdctl(old, "del", "g".repeat(5_000));
      etcdctl(old, "compact", "6");
      String before = etcdctl(old, "get", "--prefix", "g/", "-w", "json");

      assertThat(ok(run("snapshot", "from-etcd", "etcd.backup", "--etcd=" + old)))
          .contains("revision 6, 2 keys, 1 leases");
      moved.restore(Run.in(folder), "etcd.backup", "--keep-revisions");
      String now = moved.start().cluster().file().node(1).etcdEndpoint().orElseThrow();
      assertThat(etcdctl(now, "get", "--prefix", "g/", "-w", "json"))
          .endsWith(before.substring(before.indexOf("\"kvs\"")));
      etcdctl(now, "lease", "revoke", lease);
      assertThat(etcdctl(now, "get", "--prefix", "g/", "-w", "json"))
          .contains("\"revision\":7", "\"count\":1");

      assertThat(etcdctl(now, "get", "--prefix", "g/", "--rev=6", "-w", "json"))
          .endsWith(before.substring(before.indexOf("\"kvs\"")));
      assertThat(etcdctl(now, "get", "g/leased", "--rev=6")).isEqualTo("g/leased\n1\n");
      assertThatThrownBy(() -> etcdctl(now, "get", "g/leased", "--rev=5"))
          .hasMessageContaining("compacted");
      assertThat(firstChange(now, "g/leased", 7)).contains("prev_kv");

      ok(temporary.run(Run.in(folder).typing(before), "import"));
      assertThat(content("g/")).isEqualTo(Map.of(Bytes.of("g/twice"), Bytes.EMPTY));
    }
  }

  @Test
  void aUserThatMayOnlyReadMovesTheKeysIntoAClosedStore() throws Exception {
    try (RealEtcd etcd = new RealEtcd(folder, "--bcrypt-cost=4");
        ProcessCluster moved = ProcessCluster.create(1)) {
      for (String words :
          List.of(
              "put k v",
              "user add root:one",
              "user add reader:two",
              "role add all",
              "role grant-permission all read --prefix ",
              "user grant-role reader all",
              "auth enable")) {
        etcdctl(etcd.address(), words.split(" ", -1));
      }
      Files.writeString(folder.resolve("reader"), "reader:two");

      Run move =
          run(
              "snapshot",
              "from-etcd",
              "read.backup",
              "--etcd=" + etcd.address(),
              "--user-file=reader");
      assertThat(ok(move)).contains("revision 2, 1 keys");
      assertThat(move.err()).contains("users and roles stay behind");

      moved.restore(Run.in(folder), "read.backup", "--keep-revisions");
      LocalClusterStart.startAll(moved.cluster()); // It names its leader only after a login.
      String now = moved.cluster().file().node(1).etcdEndpoint().orElseThrow();
      assertThat(etcdctl(now, "--user=reader:two", "get", "k")).endsWith("k\nv\n");
      assertThatThrownBy(() -> etcdctl(now, "get", "k")).hasMessageContaining("user name is empty");
    }
  }

  @Test
  void aValueOfAnEtcdWithRaisedLimitsIsMoved() throws Exception {
    try (RealEtcd etcd = new RealEtcd(folder, "--max-request-bytes=10485760")) {
      ManagedChannel channel =
          Grpc.newChannelBuilder(etcd.address(), InsecureChannelCredentials.create()).build();
      try {
        KVGrpc.newBlockingStub(channel)
            .put(
                PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("k"))
                    .setValue(ByteString.copyFrom(new byte[10_485_000]))
                    .build());
      } finally {
        channel.shutdownNow();
      }

      Run move = run("snapshot", "from-etcd", "large.backup", "--etcd=" + etcd.address());

      assertThat(ok(move)).contains("equal to etcd's", "1 keys");
      assertThat(move.err()).contains("10,485,001 bytes", "max-request-bytes");
    }
  }

  private static String firstChange(String endpoint, String key, long revision) throws IOException {
    Process watch =
        new ProcessBuilder(
                "etcdctl",
                "--endpoints=" + endpoint,
                "watch",
                key,
                "--rev=" + revision,
                "--prev-kv",
                "-w",
                "json")
            .start();
    try {
      return watch.inputReader().readLine();
    } finally {
      watch.destroyForcibly();
    }
  }

  private static Run pipe(String input, String... words) {
    return temporary.run(Run.in(folder).typing(input), words);
  }

  private static String lines(String prefix, int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> "{\"key\":\"" + prefix + i + "\",\"value\":\"v\"}\n")
        .collect(Collectors.joining());
  }

  private static Map<Bytes, Bytes> content(String prefix) {
    Map<Bytes, Bytes> all = new TreeMap<>();
    client
        .rangePages(RangeQuery.over(KeyRange.prefix(prefix)))
        .forEach(pair -> all.put(pair.key(), pair.value()));
    return all;
  }

  private static Run run(String... words) {
    return temporary.run(Run.in(folder), words);
  }
}
