package dev.palisade.system.console;

import dev.palisade.client.Bytes;
import dev.palisade.client.FenceToken;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.WriteOptions;
import dev.palisade.harness.cluster.Cluster;
import dev.palisade.harness.cluster.Preloaded.Disk;
import dev.palisade.harness.net.Impairment;
import dev.palisade.harness.net.Link;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A fault that an operator must recognize within a minute.
 *
 * @param name for the files of the drill
 * @param injection causes it, and returns the number of the node in trouble; 0 for none
 * @param signs regular expressions that must be found in what the operator sees; {@code NODE}
 *     stands for that number
 */
record Drill(String name, Injection injection, List<String> signs) {
  /** Causes a fault that lasts until the cluster is closed. */
  interface Injection {
    int into(Stage stage) throws Exception;
  }

  private static final String MARKER = "a value to damage";
  private static final int BURST = 4_000;
  private static final int BURST_EVERY_MILLIS = 100;
  private static final WriteOptions IMPATIENT =
      WriteOptions.none().withTimeout(Duration.ofMillis(200));

  static List<Drill> all() {
    return List.of(
        new Drill(
            "killed-leader",
            stage -> kill(stage, stage.leader()),
            List.of("nNODE is silent", "Node NODE does not answer\\s+.*start it again")),
        new Drill(
            "paused-follower",
            Drill::pause,
            List.of("nNODE is silent", "Node NODE does not answer\\s+.*its process is frozen")),
        new Drill(
            "one-way-loss",
            Drill::cutOneWay,
            List.of("Node NODE answers clients: check the network", "Node NODE is silent")),
        new Drill(
            "slow-disk",
            stage -> disk(stage, Disk.SLOW),
            List.of("nNODE has a slow disk.*check its disk", "Node NODE has a slow disk")),
        new Drill(
            "full-disk",
            stage -> disk(stage, Disk.FULL),
            List.of(
                "Node NODE does not answer",
                "nNODE is silent.*what its log says",
                "the disk is full.*free some space")),
        new Drill(
            "wrong-clock",
            Drill::wrongClock,
            List.of(
                "nNODE has a wrong clock.*time synchronisation", "Node NODE has a wrong clock")),
        new Drill(
            "overload",
            Drill::overload,
            List.of(
                "(is overloaded|changes again and again|are overloaded or frozen)\\W+.*Reduce the load")),
        new Drill(
            "stale-holder",
            Drill::staleHolder,
            List.of("fence nightly-job: token \\d+ is held by worker-b")),
        new Drill(
            "lost-quorum",
            Drill::loseQuorum,
            List.of("[Nn]ode NODE.* not answer, and 2 of 3 voters are needed. Start them again")),
        new Drill(
            "damaged-file",
            Drill::damage,
            List.of("log of node NODE ---\n(.+\n)*?.*P100[24] .*damaged")));
  }

  private static int kill(Stage stage, int node) {
    stage.cluster().kill(node);
    return node;
  }

  private static int pause(Stage stage) {
    int node = stage.follower();
    stage.cluster().pause(node);
    return node;
  }

  /** What a follower sends gets lost; it still receives everything. */
  private static int cutOneWay(Stage stage) {
    int node = stage.follower();
    Cluster cluster = stage.cluster();
    cluster.net().impair(Link.oneWay(List.of(node), cluster.nodes()), new Impairment.Cut());
    return node;
  }

  private static int disk(Stage stage, Disk how) {
    int node = stage.follower();
    stage.cluster().preloaded(node).setDisk(how);
    return node;
  }

  private static int wrongClock(Stage stage) {
    int node = stage.follower();
    stage.cluster().preloaded(node).setClock(5_000);
    return node;
  }

  /** Small calls: large ones would overload the proxies of the harness, and so the network. */
  private static int overload(Stage stage) {
    Bytes key = Bytes.of("small");
    stage.repeat(
        BURST_EVERY_MILLIS,
        () -> {
          for (int i = 0; i < BURST; i++) {
            var unused = stage.client().putAsync(key, key, IMPATIENT);
          }
        });
    return 0;
  }

  private static int staleHolder(Stage stage) {
    PalisadeClient client = stage.client();
    FenceToken stale = client.fences().grant("nightly-job", "worker-a");
    client.fences().grant("nightly-job", "worker-b");
    stage.repeat(500, () -> client.put("report", "x", WriteOptions.fencedBy(stale)));
    return 0;
  }

  private static int loseQuorum(Stage stage) {
    int leader = stage.leader();
    kill(stage, stage.follower());
    return kill(stage, leader);
  }

  /** Flips a bit inside an entry: many other bits of a short log are unused. */
  private static int damage(Stage stage) throws IOException {
    int node = stage.leader();
    Cluster cluster = stage.cluster();
    stage.client().put("damaged", MARKER);
    stage.client().put("later", "so that it is not the tail");
    cluster.kill(node);
    Path log = cluster.system().logDirectory(cluster.plan(node)).resolve("0000000000000001.log");
    byte[] bytes = Files.readAllBytes(log);
    bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf(MARKER)] ^= 1;
    Files.write(log, bytes);
    cluster.start(node);
    return node;
  }
}
