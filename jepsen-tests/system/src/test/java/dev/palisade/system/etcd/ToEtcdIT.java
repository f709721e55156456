package dev.palisade.system.etcd;

import static dev.palisade.cli.Run.ok;
import static dev.palisade.system.differential.RealEtcd.etcdctl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.palisade.cli.Run;
import dev.palisade.cli.base.ExitCode;
import dev.palisade.cli.local.LocalCluster;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.Txn;
import dev.palisade.harness.internal.programs.Programs;
import dev.palisade.kv.migration.database.EtcdDatabase;
import dev.palisade.system.ProcessCluster;
import dev.palisade.system.differential.RealEtcd;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The installed etcd checks, restores and goes on from the files that Palisade writes. */
@Tag("slow")
@Timeout(600)
class ToEtcdIT {
  @TempDir Path folder;

  @BeforeEach
  void needsEtcd() {
    assumeTrue(Programs.find("etcd").isPresent(), "etcd is not installed");
  }

  @Test
  void keysHistoryLeasesAndFencesMakeATripToEtcdAndBack() throws Exception {
    try (ProcessCluster first = ProcessCluster.create(1);
        ProcessCluster second = ProcessCluster.create(1)) {
      String ours = start(first);
      fill(first.cluster());
      etcdctl(ours, "compact", "100");
      String lease = etcdctl(ours, "lease", "grant", "900").split(" ", -1)[1];
      long watched = revisionIn(etcdctl(ours, "put", "leased", "v", "--lease=" + lease, "-w=json"));
      etcdctl(ours, "del", "--prefix", "many/77");
      long token = revisionIn(etcdctl(ours, "put", "palisade/fences/f", "a", "-w=json"));
      ok(run(first, "fence", "protect", "p/", "f"));
      ok(run(first, "quota", "set", "p/", "1000"));
      long revision = revisionIn(etcdctl(ours, "get", "k", "-w=json"));
      List<JsonElement> before = content(ours, watched);
      first.cluster().killAll();

      assertThat(
              ok(
                  run(
                      first,
                      "snapshot",
                      "to-etcd",
                      "back.db",
                      "--data=" + first.cluster().dataFolders().getFirst())))
          .contains("fences (1)", "protected prefixes (1)", "quotas (1)");

      assertThat(tool("status", "back.db", "-w=json")).contains("\"revision\":" + revision);
      try (RealEtcd etcd = restoreInEtcd("back.db")) {
        String theirs = etcd.address();
        assertThat(content(theirs, watched)).isEqualTo(before);
        assertThatThrownBy(() -> etcdctl(theirs, "get", "k", "--rev=99"))
            .hasMessageContaining("compacted");
        assertThat(revisionIn(etcdctl(theirs, "put", "p/k", "in etcd", "-w=json")))
            .isEqualTo(revision + 1);
        assertThat(events(theirs, token, 1).getAsJsonArray().asList())
            .singleElement()
            .asString()
            .contains("\"mod_revision\":" + (revision + 1));
        assertThat(etcdctl(theirs, "lease", "timetolive", lease, "--keys"))
            .contains("TTL(900s)", "[leased]");
        // This makes bbolt merge and free nearly every page that Palisade wrote.
        etcdctl(theirs, "del", "--prefix", "many/");
        etcdctl(
            theirs,
            "compact",
            "--physical",
            "" + revisionIn(etcdctl(theirs, "put", "k", "v", "-w=json")));
        etcdctl(theirs, "snapshot", "save", folder.resolve("again.db").toString());
      }
      tool("status", "again.db");
      second.restore(Run.in(folder), "again.db");
      String back = start(second);
      assertThat(etcdctl(back, "get", "p/k")).contains("in etcd");
      assertThatThrownBy(() -> etcdctl(back, "put", "p/k", "v")).hasMessageContaining("unguarded");
      assertThat(run(second, "put", "p/k", "v", "--fence=f:" + token).exitCode())
          .isEqualTo(ExitCode.FENCED);
      long next = revisionIn(etcdctl(back, "put", "palisade/fences/f", "b", "-w=json"));
      assertThat(next).isGreaterThan(1L << 40);
      assertThat(run(second, "put", "p/l", "v".repeat(990), "--fence=f:" + next).err())
          .contains("quota");
    }
  }

  @Test
  void usersGoAlongAndOnlyARunningEtcdTakesThemOver() throws Exception {
    try (ProcessCluster cluster = ProcessCluster.create(1)) {
      cluster.configure("bcrypt-cost=4", "etcd-snapshot-format=etcd");
      String ours = start(cluster);
      // bcrypt cannot hash so long a password, so it stays behind.
      String password = "x".repeat(80);
      for (String line :
          List.of(
              "user add root:" + password,
              "user add late:" + password,
              "user add app:secret",
              "role add app",
              "role grant-permission app --prefix readwrite app/",
              "user grant-role app app",
              "user grant-role root root",
              "auth enable")) {
        etcdctl(ours, line.split(" ", -1));
      }
      etcdctl(
          ours, "--user=root:" + password, "snapshot", "save", folder.resolve("job.db").toString());
      Files.writeString(folder.resolve("login"), "root:" + password);
      Files.writeString(folder.resolve("password"), "new\n");
      ok(run(cluster, "snapshot", "save", "native", "--login=login"));

      assertThat(run(cluster, "snapshot", "to-etcd", "back.db", "--backup=native").err())
          .contains("--root-password-file");
      assertThat(folder).isDirectoryNotContaining("glob:**/{back.db,palisade-*}");
      assertThat(
              ok(
                  run(
                      cluster,
                      "snapshot",
                      "to-etcd",
                      "back.db",
                      "--login=login",
                      "--root-password-file=password")))
          .contains("'late' is locked")
          .doesNotContain("'app'", "'root'");

      try (RealEtcd etcd = restoreInEtcd("back.db")) {
        String theirs = etcd.address();
        etcdctl(theirs, "--user=app:secret", "put", "app/k", "v");
        assertThatThrownBy(() -> etcdctl(theirs, "--user=app:secret", "get", "k"))
            .hasMessageContaining("permission denied");
        assertThatThrownBy(() -> etcdctl(theirs, "get", "app/k"))
            .hasMessageContaining("user name is empty");
        assertThatThrownBy(() -> etcdctl(theirs, "--user=late:locked", "get", "k"))
            .hasMessageContaining("authentication failed");
        assertThat(etcdctl(theirs, "--user=root:new", "user", "list"))
            .isEqualTo("app\nlate\nroot\n");
        etcdctl(
            theirs, "--user=root:new", "snapshot", "save", folder.resolve("again.db").toString());
      }
      assertThat(hasOurUsersAfterEtcdsRestore("job.db")).isTrue();
      assertThat(hasOurUsersAfterEtcdsRestore("again.db")).isFalse();
    }
  }

  private boolean hasOurUsersAfterEtcdsRestore(String file) throws Exception {
    tool("restore", file, "--data-dir=" + file + ".etcd");
    try (EtcdDatabase database = EtcdDatabase.open(folder.resolve(file + ".etcd/member/snap/db"))) {
      return Objects.requireNonNull(database.palisadeBucket()).hasUsers();
    }
  }

  /** Enough for a tree of three levels. */
  private static void fill(LocalCluster cluster) {
    Random random = new Random(1);
    try (PalisadeClient client = ProcessCluster.clientOf(cluster)) {
      client.put("large", "v".repeat(900_000));
      for (int i = 0; i < 120; i++) {
        Txn txn = client.txn();
        for (int key : random.ints(0, 3_000).distinct().limit(40).toArray()) {
          txn = txn.thenPut("many/" + key, "v".repeat(random.nextInt(3) * random.nextInt(1_500)));
        }
        txn.commit();
      }
    }
  }

  /** All keys now and at the compacted revision, and the last events. */
  private static List<JsonElement> content(String endpoint, long watched) throws Exception {
    List<JsonElement> all = new ArrayList<>();
    for (String revision : List.of("--rev=0", "--rev=100")) {
      all.add(parse(etcdctl(endpoint, "get", "", "--prefix", revision, "-w=json")).get("kvs"));
    }
    all.add(events(endpoint, watched, 2));
    return all;
  }

  /** Watches all keys until at least this many events have come. */
  private static JsonElement events(String endpoint, long revision, int least) throws IOException {
    Process watch =
        new ProcessBuilder(
                "etcdctl",
                "--endpoints=" + endpoint,
                "watch",
                "",
                "--prefix",
                "--prev-kv",
                "--rev=" + revision,
                "-w=json")
            .start();
    try {
      JsonArray events = new JsonArray();
      while (events.size() < least) {
        events.addAll(parse(watch.inputReader().readLine()).getAsJsonArray("Events"));
      }
      return events;
    } finally {
      watch.destroyForcibly();
    }
  }

  private static JsonObject parse(String json) {
    return JsonParser.parseString(json).getAsJsonObject();
  }

  private static long revisionIn(String answer) {
    return parse(answer).getAsJsonObject("header").get("revision").getAsLong();
  }

  private RealEtcd restoreInEtcd(String file) throws Exception {
    return RealEtcd.restored(folder, folder.resolve(file));
  }

  private String tool(String... words) throws Exception {
    ProcessBuilder tool =
        new ProcessBuilder(
            Programs.find("etcdutl").isPresent() ? "etcdutl" : "etcdctl", "snapshot");
    tool.command().addAll(List.of(words));
    Process process = tool.directory(folder.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  private static String start(ProcessCluster cluster) throws Exception {
    return cluster.start().cluster().file().node(1).etcdEndpoint().orElseThrow();
  }

  private Run run(ProcessCluster cluster, String... words) {
    return cluster.run(Run.in(folder), words);
  }
}
