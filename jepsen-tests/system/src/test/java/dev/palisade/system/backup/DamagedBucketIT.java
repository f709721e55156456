package dev.palisade.system.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.Run;
import dev.palisade.cli.local.LocalCluster;
import dev.palisade.cli.nodes.NodeView;
import dev.palisade.client.Bytes;
import dev.palisade.client.NodeStatus;
import dev.palisade.client.PalisadeClient;
import dev.palisade.guards.objects.SeaweedServer;
import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Base;
import dev.palisade.kv.backup.archive.LogPiece;
import dev.palisade.kv.backup.targets.ArchiveTarget;
import dev.palisade.kv.backup.targets.ClusterArchive;
import dev.palisade.system.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A real bucket loses, cuts or spoils an object of the newest moment, again and again, under load.
 * It prints how long each repair took.
 */
@Tag("slow")
@Timeout(3_600)
class DamagedBucketIT {
  /** Of each kind. */
  private static final int DAMAGES = Integer.getInteger("backup.damages", 1);

  private enum Damage {
    LOST,
    CUT,
    FLIPPED
  }

  @TempDir Path folder;
  private final Random random = new Random();

  @Test
  void aListingFindsWhatIsLostOrCut() throws Exception {
    trial("backup-rehearse-seconds=0", Damage.LOST, Damage.CUT);
  }

  @Test
  void aRehearsalFindsAFlippedBit() throws Exception {
    trial("backup-rehearse-seconds=10", Damage.FLIPPED);
  }

  private void trial(String setting, Damage... kinds) throws Exception {
    try (SeaweedServer s3 = SeaweedServer.start(Files.createDirectory(folder.resolve("s3")));
        ProcessCluster temporary = ProcessCluster.create(3);
        PalisadeClient client = temporary.client();
        ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
        ArchiveTarget target = ArchiveTarget.open(addressOf(s3), System.getenv())) {
      // A new leader repairs too, but does not log the end of a damage that another has found.
      temporary.keepLeader("backup-to=" + addressOf(s3), "backup-check-seconds=0", setting);
      LocalCluster cluster = temporary.start().cluster();
      var _ = load.scheduleWithFixedDelay(() -> putSome(client), 0, 200, TimeUnit.MILLISECONDS);
      await()
          .until(
              () ->
                  NodeView.ask(client, cluster.file().clientEndpoints()).stream()
                      .anyMatch(
                          view ->
                              view.status()
                                  .flatMap(NodeStatus::backup)
                                  .flatMap(NodeStatus.Backup::restorable)
                                  .isPresent()));
      for (int round = 0; round < DAMAGES * kinds.length; round++) {
        long warnings = count(logs(cluster), "the archive is damaged");
        long repairs = count(logs(cluster), "the archive is repaired");
        Damage kind = kinds[round % kinds.length];
        String object = damage(target, kind);
        long began = System.nanoTime();

        await()
            .alias(kind + " " + object)
            .until(
                () -> logs(cluster),
                lines ->
                    count(lines, "the archive is damaged") > warnings
                        && count(lines, "the archive is repaired") > repairs);

        System.out.printf(
            "%s %s: repaired after %.1f s%n", kind, object, (System.nanoTime() - began) / 1e9);
        Run.Place place = new Run.Place(folder, System.getenv(), new byte[0], 0);
        assertThat(Run.ok(temporary.run(place, "snapshot", "rehearse", addressOf(s3))))
            .contains("equals the cluster's");
      }
    }
  }

  private static String addressOf(SeaweedServer s3) {
    return "s3://bucket/damaged?region=us-east-1&endpoint=" + s3.url("");
  }

  private void putSome(PalisadeClient client) {
    for (int i = 0; i < 40; i++) {
      var _ =
          client.putAsync(
              Bytes.of("key/" + random.nextInt(5_000)), Bytes.of("v" + random.nextLong()));
    }
  }

  /** Chooses among the newest base, its chunks and the log after it; returns the name. */
  private String damage(ArchiveTarget target, Damage kind) throws IOException {
    Archive archive = ClusterArchive.find(target, null);
    Base base = Base.list(archive).getLast();
    List<String> names =
        switch (random.nextInt(5)) {
          case 0 -> List.of(base.name());
          case 1, 2 ->
              base.read(archive).files().stream().flatMap(file -> file.chunks().stream()).toList();
          default ->
              await()
                  .until(
                      () ->
                          LogPiece.listFrom(archive, base.index() + 1, 1_000).stream()
                              .map(LogPiece::name)
                              .toList(),
                      pieces -> !pieces.isEmpty());
        };
    String name = target.folders().getFirst() + "/" + names.get(random.nextInt(names.size()));
    byte[] bytes = target.get(name);
    int at = random.nextInt(bytes.length);
    switch (kind) {
      case LOST -> target.delete(name);
      case CUT -> target.put(name, Arrays.copyOf(bytes, at));
      case FLIPPED -> {
        bytes[at] ^= 1;
        target.put(name, bytes);
      }
    }
    return name;
  }

  /** A failed wait shows them; the files go with the cluster. */
  private static List<String> logs(LocalCluster cluster) throws IOException {
    List<String> lines = new ArrayList<>();
    for (int node = 1; node <= 3; node++) {
      lines.addAll(Files.readAllLines(cluster.logFile(node)));
    }
    return lines;
  }

  private static long count(List<String> lines, String text) {
    return lines.stream().filter(line -> line.contains(text)).count();
  }

  private static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofSeconds(300)).pollInterval(Duration.ofMillis(500));
  }
}
