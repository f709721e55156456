package dev.palisade.system.etcd;

import static dev.palisade.cli.Run.ok;
import static dev.palisade.system.differential.RealEtcd.etcdctl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.palisade.cli.Run;
import dev.palisade.cli.nodes.LocalClusterStart;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.UnguardedException;
import dev.palisade.system.ProcessCluster;
import dev.palisade.system.differential.RandomPast;
import dev.palisade.system.differential.RealEtcd;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The data of the installed etcd comes in as a file, or from the running member. */
@Timeout(600)
@Tag("long")
class EtcdSnapshotIT {
  @TempDir private Path folder = Path.of("");

  @Test
  void aRestoredFileTellsTheSameHistoryAsEtcd() throws Exception {
    try (RealEtcd etcd = new RealEtcd(folder);
        RandomPast past =
            new RandomPast(
                etcd.address(),
                Long.getLong("palisade.firstSeed", 1),
                Integer.getInteger("palisade.requests", 1_000));
        ProcessCluster moved = ProcessCluster.create(1)) {
      etcdctl(etcd.address(), "snapshot", "save", folder.resolve("etcd.db").toString());
      assertThat(ok(run("snapshot", "verify", "--deep", "etcd.db")))
          .contains("etcd's format")
          .isEqualTo(ok(run("inspect", "snapshot", "etcd.db")));

      // Only their age keeps the revisions, which have no times.
      moved.configure("keep-revisions=1", "keep-seconds=600");
      past.assertSameAt(start(moved, "etcd.db", "--keep-revisions"));
      assertThat(moved.run(Run.in(folder), "get", "a", "--at-time=2020-01-01T00:00:00Z").err())
          .contains("keeps no times");
    }
  }

  @Test
  void aRestoredFileRepeatsNoRevisionThatEtcdHasMadeSince() throws Exception {
    try (RealEtcd etcd = new RealEtcd(folder);
        ProcessCluster moved = ProcessCluster.create(1)) {
      etcdctl(etcd.address(), "put", "config", "one");
      etcdctl(etcd.address(), "snapshot", "save", folder.resolve("night.db").toString());

      start(moved, "night.db");

      try (PalisadeClient client = moved.client()) {
        assertThat(client.get("config").kv().orElseThrow().modRevision()).isEqualTo(2);
        assertThat(client.put("config", "two").revision()).isBetween(1L << 40, 99_999_999_999_999L);
      }
    }
  }

  @Test
  @Tag("slow")
  void theMoveOfAProtectedStoreNeedsALoginAndKeepsItProtected() throws Exception {
    try (RealEtcd etcd = new RealEtcd(folder, "--bcrypt-cost=4");
        ProcessCluster moved = ProcessCluster.create(1)) {
      for (String words :
          List.of(
              "put a 1",
              "user add root:secret",
              "user add app:word",
              "role add reader",
              "role grant-permission reader read  --prefix",
              "user grant-role app reader",
              "auth enable")) {
        etcdctl(etcd.address(), words.split(" ", -1));
      }
      String[] move = {
        "snapshot", "from-etcd", "backup", "--etcd=" + etcd.address(), "--user-file=login"
      };
      assertThat(run("snapshot", "from-etcd", "backup", "--etcd=" + etcd.address()).err())
          .contains("the role root");
      assertThat(folder.resolve("backup")).doesNotExist();
      Files.writeString(folder.resolve("login"), "root:secret");
      assertThat(ok(run(move))).contains("users: 2", "authentication is enabled");

      moved.restore(Run.in(folder), "backup", "--keep-revisions");
      LocalClusterStart.startAll(moved.cluster()); // It names its leader only after a login.
      String now = moved.cluster().file().node(1).etcdEndpoint().orElseThrow();
      Awaitility.await()
          .atMost(Duration.ofSeconds(120))
          .untilAsserted(
              () -> assertThat(etcdctl(now, "--user=app:word", "get", "a")).isEqualTo("a\n1\n"));
      assertThatThrownBy(() -> etcdctl(now, "get", "a")).hasMessageContaining("user name is empty");
      assertThatThrownBy(() -> etcdctl(now, "--user=app:word", "del", "a"))
          .hasMessageContaining("permission denied");
    }
  }

  @Test
  @Tag("slow")
  void dataThatWasInPalisadeNeverGoesOnAtItsRevision() throws Exception {
    try (ProcessCluster first = ProcessCluster.create(1);
        ProcessCluster second = ProcessCluster.create(1)) {
      first.configure("etcd-snapshot-format=etcd");
      String address = first.start().cluster().file().node(1).etcdEndpoint().orElseThrow();
      long later;
      try (PalisadeClient client = first.client()) {
        client.fences().grant("job", "one");
        client.fences().protect("job/", "job");
        etcdctl(address, "snapshot", "save", folder.resolve("ours.db").toString());
        ok(run("snapshot", "from-etcd", "ours.backup", "--etcd=" + address));
        later = client.fences().grant("job", "two").token();
      }

      for (String file : List.of("ours.db", "ours.backup")) {
        assertThatThrownBy(() -> start(second, file, "--keep-revisions"))
            .hasMessageContaining("could issue its tokens again");
      }
      String restored = start(second, "ours.db");
      try (PalisadeClient client = second.client()) {
        assertThatThrownBy(() -> client.put("job/state", "1"))
            .isInstanceOf(UnguardedException.class);
        assertThat(client.fences().grant("job", "three").token()).isGreaterThan(later);
      }
      // This node sends a backup in its own format.
      assertThat(ok(run("snapshot", "from-etcd", "again.backup", "--etcd=" + restored)))
          .contains("0 keys");
    }
  }

  @Test
  void aDataFolderOfEtcdIsNotTakenForAnArchive() throws Exception {
    Files.createFile(Files.createDirectories(folder.resolve("data/member/snap")).resolve("db"));

    assertThat(run("snapshot", "verify", "data").err()).contains("is a data folder of etcd");
  }

  private String start(ProcessCluster cluster, String... source) throws Exception {
    cluster.restore(Run.in(folder), source);
    return cluster.start().cluster().file().node(1).etcdEndpoint().orElseThrow();
  }

  private Run run(String... words) {
    return Run.in(folder).patient().palisade(words);
  }
}
