package dev.palisade.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.cli.demo.Replicas;
import dev.palisade.cli.local.LocalCluster;
import dev.palisade.cli.nodes.LocalClusterStart;
import dev.palisade.client.PalisadeClient;
import dev.palisade.system.ProcessCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Kills nodes at random moments under load, one, two or all at a time, and starts them again. No
 * acknowledged write may be lost, and none may take effect twice.
 */
@Timeout(1_800)
@Tag("long")
class KilledAtAnyMomentIT {
  /** How many are killed at a time, round after round. */
  private static final int[] VICTIMS = {1, 2, 1, 3};

  private static final int ROUNDS = Integer.getInteger("palisade.kills", VICTIMS.length);
  private static final int CLIENTS = 4;
  private static final int LONGEST_PAUSE_MILLIS = 400;
  private static final Duration START = Duration.ofSeconds(120);
  private static final Duration CALL = Duration.ofSeconds(60);

  /** Gives up before an election ends, so it sees refusals and unknown outcomes. */
  private static final Duration IMPATIENT = Duration.ofMillis(200);

  private final AtomicLong progress = new AtomicLong();
  private volatile boolean stopping;

  @Test
  void everyAcknowledgedWriteSurvivesAndNoneTakesEffectTwice() throws Exception {
    long seed = Long.getLong("palisade.seed", System.nanoTime());
    System.out.println(
        "seed "
            + seed
            + "; again with the command that CONTRIBUTING.md names, and -Dpalisade.seed="
            + seed);
    Random random = new Random(seed);
    try (ProcessCluster throwAway = ProcessCluster.create(3);
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS)) {
      LocalCluster cluster = throwAway.start().cluster();
      List<PalisadeClient> clients = new ArrayList<>();
      List<Future<Counters>> books = new ArrayList<>();
      try {
        for (int i = 0; i < CLIENTS; i++) {
          PalisadeClient client =
              PalisadeClient.builder()
                  .endpoints(cluster.file().clientEndpoints())
                  .timeout(i == 0 ? IMPATIENT : CALL)
                  .exactlyOnce(i != 1)
                  .build();
          clients.add(client);
          books.add(threads.submit(writer(new Counters(client, "client-" + i))));
        }
        awaitWrites("writes begin before the first kill");
        for (int round = 1; round <= ROUNDS; round++) {
          killAndStartAgain(cluster, random, round);
          failIfOneEnded(books);
        }
        stopping = true;
        try (PalisadeClient reader =
            PalisadeClient.builder()
                .endpoints(cluster.file().clientEndpoints())
                .timeout(CALL)
                .build()) {
          checkBooks(books, reader);
        }
        Replicas.Hashes hashes = Replicas.compare(cluster.file().clientEndpoints());
        assertThat(hashes.agree()).as(hashes.toString()).isTrue();
      } finally {
        stopping = true;
        clients.forEach(PalisadeClient::close);
      }
    }
  }

  private Callable<Counters> writer(Counters counters) {
    return () -> {
      while (!stopping) {
        TimeUnit.MILLISECONDS.sleep(2); // So short that a kill meets writes in flight.
        long before = counters.acknowledgements();
        counters.step();
        if (counters.acknowledgements() > before) {
          progress.incrementAndGet();
        }
      }
      return counters;
    };
  }

  private void killAndStartAgain(LocalCluster cluster, Random random, int round) throws Exception {
    List<Integer> victims = victims(random, round, LocalClusterStart.awaitLeader(cluster, START));
    TimeUnit.MILLISECONDS.sleep(random.nextInt(LONGEST_PAUSE_MILLIS)); // The random moment.
    for (int victim : victims) {
      assertThat(cluster.kill(victim)).as("node %d ran until it was killed", victim).isTrue();
    }
    for (int victim : victims) {
      cluster.start(victim);
    }
    int leader = LocalClusterStart.awaitLeader(cluster, START);
    awaitWrites("writes go on in round %d after %s were killed".formatted(round, victims));
    System.out.println(
        "round "
            + round
            + ": killed "
            + victims
            + ", node "
            + leader
            + " leads, "
            + progress.get()
            + " steps");
  }

  private void awaitWrites(String what) {
    long before = progress.get();
    Awaitility.await(what).atMost(CALL).until(progress::get, now -> now > before + CLIENTS);
  }

  /** A writer ends early only if it saw a violation. */
  private static void failIfOneEnded(List<Future<Counters>> books) throws Exception {
    for (Future<Counters> book : books) {
      if (book.isDone()) {
        book.get();
      }
    }
  }

  /** The leader dies alone in one round of four, so that the others must have its writes. */
  private static List<Integer> victims(Random random, int round, int leader) {
    if (round % VICTIMS.length == 0) {
      return List.of(leader);
    }
    List<Integer> nodes = new ArrayList<>(List.of(1, 2, 3));
    Collections.shuffle(nodes, random);
    return nodes.subList(0, VICTIMS[round % VICTIMS.length]);
  }

  private static void checkBooks(List<Future<Counters>> books, PalisadeClient reader)
      throws Exception {
    long acknowledged = 0;
    long unknown = 0;
    List<String> violations = new ArrayList<>();
    for (Future<Counters> book : books) {
      Counters counters = book.get();
      violations.addAll(counters.violations(reader));
      acknowledged += counters.acknowledgements();
      unknown += counters.unknowns();
    }
    System.out.println(acknowledged + " acknowledged, " + unknown + " unknown");
    assertThat(violations).isEmpty();
    assertThat(acknowledged).as("writes acknowledged").isGreaterThan(ROUNDS * CLIENTS);
  }
}
