package dev.palisade.system.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Run;
import dev.palisade.cli.local.LocalCluster;
import dev.palisade.cli.nodes.NodeView;
import dev.palisade.cli.output.HlcText;
import dev.palisade.client.Bytes;
import dev.palisade.client.Hlc;
import dev.palisade.client.KeyRange;
import dev.palisade.client.NodeStatus;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.RangeQuery;
import dev.palisade.client.RangeResult;
import dev.palisade.client.ReadOptions;
import dev.palisade.guards.objects.SeaweedServer;
import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.RestorePoint;
import dev.palisade.kv.backup.archive.Survey;
import dev.palisade.kv.backup.file.BackupKey;
import dev.palisade.kv.backup.restore.ArchiveRestore;
import dev.palisade.kv.backup.targets.ArchiveTarget;
import dev.palisade.kv.backup.targets.ClusterArchive;
import dev.palisade.kv.rocks.RocksStore;
import dev.palisade.kv.rocks.StateBuilder;
import dev.palisade.kv.state.keys.StoredKeys;
import dev.palisade.system.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Destroys a cluster after faults of its leaders and its target, and restores it. */
@Timeout(900)
class ContinuousBackupIT {
  private static final int AWAY_SECONDS = Integer.getInteger("backup.away.seconds", 4);
  private static final int MOMENTS = Integer.getInteger("backup.moments", 6);
  private static final int PUTS_AT_ONCE = 20;
  private static final Duration PATIENCE = Duration.ofSeconds(180);

  private record Seen(RestorePoint point, List<String> content, long nanos) {}

  private interface Outage {
    AutoCloseable begin() throws Exception;
  }

  private interface Faults {
    /** Returns the time before which the archive must have everything. */
    long inflict(PalisadeClient client, LocalCluster cluster) throws Exception;
  }

  @TempDir Path folder;
  private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
  private final List<Seen> seen = new CopyOnWriteArrayList<>();
  private volatile boolean isOver;

  @Test
  void everyMomentThatTheClusterCallsRestorableIsRestored() throws Exception {
    trial(
        Files.createDirectory(folder.resolve("archive")).toString(),
        (client, cluster) -> {
          awaitRounds(MOMENTS);
          awaitBackup(client, cluster);
          killLeader(client, cluster);
          awaitRounds(MOMENTS);
          long shippedNanos = System.nanoTime();
          awaitBackup(client, cluster);
          return shippedNanos;
        });
  }

  @Test
  @Tag("slow")
  void inAFolder() throws Exception {
    Path target = Files.createDirectory(folder.resolve("archive"));
    trialWithAnOutage(
        target.toString(),
        () -> {
          Path away = Files.move(target, folder.resolve("away"));
          return () -> Files.move(away, target);
        });
  }

  @Test
  @Tag("slow")
  void inABucket() throws Exception {
    try (SeaweedServer s3 = SeaweedServer.start(Files.createDirectory(folder.resolve("s3")))) {
      trialWithAnOutage(
          "s3://bucket/a b?region=us-east-1&endpoint=" + s3.url(""),
          () -> {
            signal("STOP", s3.pid());
            return () -> signal("CONT", s3.pid());
          });
    }
  }

  private static void signal(String name, long pid) throws Exception {
    assertThat(new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid).start().waitFor())
        .isZero();
  }

  private void trialWithAnOutage(String target, Outage outage) throws Exception {
    trial(
        target,
        (client, cluster) -> {
          int paused = leader(client, cluster).node();
          assertThat(cluster.pause(paused)).isTrue();
          awaitLoad(4);
          cluster.resume(paused);
          try (var _ = outage.begin()) {
            killLeader(client, cluster);
            awaitLoad(AWAY_SECONDS);
          }
          awaitBackup(client, cluster);
          killLeader(client, cluster);
          awaitLoad(10);
          return System.nanoTime() - TimeUnit.SECONDS.toNanos(5);
        });
  }

  private void trial(String target, Faults faults) throws Exception {
    Path key = Files.writeString(folder.resolve("key"), "ab".repeat(32));
    long safeNanos = liveAndDie(target, key, faults);
    long newest;
    try (Archive archive =
        ClusterArchive.find(ArchiveTarget.open(target, System.getenv()), BackupKey.read(key))) {
      Survey survey = Survey.verified(archive);
      assertThat(survey.defects()).isEmpty();
      assertThat(survey.spans()).hasSize(1);
      newest = survey.spans().getFirst().lastHlc();
      seen.removeIf(each -> each.nanos > safeNanos);
      // The first moment is before the faults, and the last one after them.
      Collections.swap(seen, 1, seen.size() - 1);
      Collections.shuffle(seen.subList(2, seen.size()));
      for (Seen moment : seen.subList(0, MOMENTS)) {
        assertThat(contentOf(archive, moment.point))
            .as("%s", moment.point)
            .isEqualTo(moment.content);
      }
    }
    try (ProcessCluster fresh = ProcessCluster.create(1)) {
      String time = HlcText.show(newest & ~0xffffL) + "+" + (newest & 0xffff);
      fresh.restore(
          new Run.Place(folder, System.getenv(), new byte[0], 0),
          target,
          "--key-file=" + key,
          "--at-time=" + time);
      try (PalisadeClient client = fresh.start().client()) {
        acknowledged.values().removeIf(nanos -> nanos > safeNanos);
        assertThat(acknowledged).isNotEmpty();
        client
            .rangePages(RangeQuery.over(KeyRange.prefix("once/")))
            .forEach(pair -> acknowledged.remove(pair.key().asText()));
        assertThat(acknowledged).as("lost writes").isEmpty();
      }
    }
  }

  /** Kills all nodes after the faults, and returns the time that those give. */
  private long liveAndDie(String target, Path key, Faults faults) throws Exception {
    try (ProcessCluster old = ProcessCluster.create(3);
        ExecutorService threads = Executors.newSingleThreadExecutor();
        PalisadeClient client = old.client()) {
      old.configure(
          "backup-to=" + target,
          "backup-key-file=" + key,
          "segment-bytes=1048576",
          "snapshot-log-bytes=1048576",
          "snapshot-keep-log-bytes=0");
      LocalCluster cluster = old.start().cluster();
      awaitBackup(client, cluster);
      Future<?> load = threads.submit(() -> load(client));
      try {
        long safeNanos = faults.inflict(client, cluster);
        assertThat(load).isNotDone();
        cluster.killAll();
        return safeNanos;
      } finally {
        isOver = true;
      }
    }
  }

  private void killLeader(PalisadeClient client, LocalCluster cluster) throws Exception {
    int node = leader(client, cluster).node();
    assertThat(cluster.kill(node)).isTrue();
    cluster.start(node);
  }

  private static NodeStatus leader(PalisadeClient client, LocalCluster cluster) {
    return Awaitility.await()
        .atMost(PATIENCE)
        .until(
            () ->
                NodeView.leader(NodeView.ask(client, cluster.file().clientEndpoints()))
                    .flatMap(NodeView::status),
            Optional::isPresent)
        .orElseThrow();
  }

  private static void awaitBackup(PalisadeClient client, LocalCluster cluster) {
    Hlc written = client.put("mark", "").hlc();
    Awaitility.await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(500))
        .until(
            () -> leader(client, cluster).backup().orElseThrow(),
            backup -> backup.restorable().filter(hlc -> hlc.compareTo(written) >= 0).isPresent());
  }

  private void awaitRounds(int more) {
    int rounds = seen.size() + more;
    Awaitility.await("rounds of the load").atMost(PATIENCE).until(seen::size, now -> now >= rounds);
  }

  /** Returns once the cluster serves a client so many seconds from now. */
  private void awaitLoad(int seconds) {
    long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    Awaitility.await()
        .atMost(PATIENCE)
        .until(() -> !seen.isEmpty() && seen.getLast().nanos > until);
  }

  private void load(PalisadeClient client) {
    Random random = new Random();
    for (int round = 0; !isOver; round++) {
      for (int i = 0; i < PUTS_AT_ONCE; i++) {
        String once = "once/" + round + "/" + i;
        var _ =
            client
                .putAsync(Bytes.of(once), Bytes.wrap(new byte[500]))
                .thenRun(() -> acknowledged.put(once, System.nanoTime()));
        var _ = client.putAsync(Bytes.of("hot/" + random.nextInt(50)), Bytes.of(once));
      }
      client.delete("hot/" + random.nextInt(50));
      Hlc time = Hlc.endOf(Instant.now().minusMillis(5));
      boolean byTime = round % 2 == 1;
      ReadOptions now = ReadOptions.linearizable();
      RangeResult read =
          client.range(RangeQuery.over(KeyRange.prefix("hot/")), byTime ? now.atHlc(time) : now);
      seen.add(
          new Seen(
              byTime ? RestorePoint.atTime(time.bits()) : RestorePoint.atRevision(read.revision()),
              read.kvs().stream()
                  .map(each -> each.key() + "=" + each.value() + "@" + each.modRevision())
                  .toList(),
              System.nanoTime()));
    }
  }

  private List<String> contentOf(Archive archive, RestorePoint point) throws IOException {
    StateBuilder state = StateBuilder.in(folder.resolve("state"));
    ArchiveRestore.into(
        state,
        archive,
        point,
        damage -> {
          throw new AssertionError(damage);
        });
    List<String> content = new ArrayList<>();
    try (RocksStore store = RocksStore.view(state.database());
        StoredKeys keys = new StoredKeys(store, Bytes.of("hot/").toByteArray())) {
      keys.forEachRemaining(
          each ->
              content.add(
                  Bytes.wrap(each.key())
                      + "="
                      + Bytes.wrap(each.value())
                      + "@"
                      + each.modRevision()));
    }
    state.drop();
    return content;
  }
}
