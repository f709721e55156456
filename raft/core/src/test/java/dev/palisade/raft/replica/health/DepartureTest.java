package dev.palisade.raft.replica.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.Membership;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.detect.Health;
import dev.palisade.raft.detect.Report;
import dev.palisade.raft.detect.Report.Standing;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * In the tables, a letter is a voter: Ready, Unready, Leaving, - for one that is not heard, or Dead
 * for one whose last report says ready and still counts.
 */
class DepartureTest {
  private static final long TICK_NANOS = 100_000_000;
  private static final int NEVER = 1_000_000;

  /** In place of the tick at which a node is asked to stop. */
  private static final int CRASHED = NEVER + 1;

  /** Reports are this many ticks old, and count for so many after their node has gone. */
  private static final int DELAY = 7;

  private static final int FRESH = 25;

  /** A node reports once in this many ticks. */
  private static final int WINDOW = 5;

  @ParameterizedTest
  @CsvSource({
    "LRR, 1, 20",
    "LRD, 1, never",
    "LLD, 1, never",
    "LR-, 1, never",
    "LRU, 1, never",
    "LL-, 1, 15",
    "LLL, 2, 15",
    "LLR, 1, 100",
    "LLR, 2, never",
    "LRRR-, 1, 20",
    "LRRDD, 1, never",
    "LRR--, 1, never",
    "LLRR-, 1, 100",
    "L, 1, 0",
    "LR, 1, 0",
    "RR-, 4, 0"
  })
  void aReadyNodeGoesWhenTheOthersCanSpareIt(String voters, int self, String tick) {
    Departure departure = new Departure(0);

    assertThat(
            IntStream.range(0, 3_000)
                .filter(
                    now ->
                        departure.mayGo(
                            members(voters),
                            health(voters, self, _ -> now),
                            true,
                            now * TICK_NANOS))
                .mapToObj(String::valueOf)
                .findFirst()
                .orElse("never"))
        .isEqualTo(tick);
  }

  @Test
  void aNodeThatServesNobodyGoesButNotAfterAShortOutage() {
    Membership members = members("LR-");
    Departure served = new Departure(0);
    assertThat(served.mayGo(members, health("LR-", 1), true, 0)).isFalse();

    assertThat(served.mayGo(members, health("L--", 1), false, Departure.OUTAGE_NANOS - 1))
        .isFalse();
    assertThat(served.awaited()).containsExactly(new NodeId(2), new NodeId(3));
    assertThat(served.mayGo(members, health("L--", 1), false, Departure.OUTAGE_NANOS)).isTrue();
    Departure inElection = new Departure(0);
    assertThat(inElection.mayGo(members, health("LU-", 1), false, Departure.TIE_NANOS)).isFalse();
    assertThat(inElection.mayGo(members, health("LU-", 1), false, Departure.OUTAGE_NANOS)).isTrue();
  }

  @Test
  void aJointMembershipNeedsBothMajorities() {
    List<NodeId> all = members("LRRRR").voters();
    Membership joint = new Membership(all, all.subList(0, 3), List.of());

    for (String voters : List.of("LR-RR", "LRRR-")) {
      Departure departure = new Departure(0);
      assertThat(departure.mayGo(joint, health(voters, 1), true, Departure.TIE_NANOS)).isFalse();
      assertThat(departure.mayGo(joint, health(voters, 1, _ -> WINDOW), true, Departure.TIE_NANOS))
          .isEqualTo(voters.equals("LRRR-"));
    }
  }

  /** A peer passes on the last report of a dead voter to a node that has just started. */
  @Test
  void aReportThatArrivesLateProvesNothing() {
    Membership members = members("LRD");
    Departure departure = new Departure(0);

    for (int tick = 0; tick < 100; tick++) {
      int now = tick;
      Health health = health(now < 50 ? "LR-" : "LRD", 1, _ -> now);
      assertThat(departure.mayGo(members, health, true, now * TICK_NANOS)).isFalse();
    }
    assertThat(departure.awaited()).containsExactly(new NodeId(3));
  }

  /**
   * Nodes are asked to stop at random moments, and know each other only from old reports. One may
   * have crashed, long before the first is asked or just then.
   */
  @Test
  void aMajorityStaysUnlessAllAreAskedAndNobodyWaitsInVain() {
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      int count = 3 + 2 * random.nextInt(2);
      int[] asked = random.ints(count, 0, 200).map(at -> at < 150 ? at : NEVER).toArray();
      int[] gone = new int[count];
      Arrays.fill(gone, NEVER);
      if (random.nextBoolean()) {
        int down = random.nextInt(count);
        asked[down] = CRASHED;
        int first = Math.min(200, Arrays.stream(asked).min().orElseThrow());
        gone[down] = first - random.nextInt(2 * FRESH);
      }

      run(asked, gone, random);

      long unasked = Arrays.stream(asked).filter(at -> at == NEVER).count();
      assertThat(Arrays.stream(gone).filter(at -> at == NEVER).count())
          .as(
              "seed %d: asked at %s, gone at %s",
              seed, Arrays.toString(asked), Arrays.toString(gone))
          .isEqualTo(unasked == 0 ? 0 : Math.max(unasked, count / 2 + 1));
    }
  }

  private static void run(int[] asked, int[] gone, Random random) {
    List<Departure> departures =
        Arrays.stream(asked).mapToObj(at -> new Departure(at * TICK_NANOS)).toList();
    Membership members = members("R".repeat(asked.length));
    for (int now = 0; now < 1_000; now++) {
      StringBuilder heard = new StringBuilder();
      for (int i = 0; i < asked.length; i++) {
        heard.append(
            now - gone[i] > FRESH
                ? '-'
                : Math.min(now - DELAY, gone[i] - DELAY) >= asked[i] ? 'L' : 'R');
      }
      boolean serves = 2 * runningAt(now, gone) > gone.length;
      int newest = now - DELAY;
      IntUnaryOperator reportedAt = node -> Math.min(newest, gone[node]);
      for (int i = 0; i < asked.length; i++) {
        if (gone[i] == NEVER
            && now >= asked[i]
            && departures
                .get(i)
                .mayGo(
                    members,
                    health(heard.toString(), i + 1, reportedAt),
                    serves,
                    now * TICK_NANOS)) {
          gone[i] = now + random.nextInt(40); // It hands over, and closes its files.
        }
      }
    }
  }

  private static long runningAt(int now, int[] gone) {
    return Arrays.stream(gone).filter(at -> at > now).count();
  }

  private static Membership members(String voters) {
    return Membership.ofVoters(
        IntStream.rangeClosed(1, voters.length()).mapToObj(NodeId::new).toList());
  }

  private static Health health(String voters, int self) {
    return health(voters, self, _ -> 0);
  }

  /**
   * @param reportedAt the tick of a voter's newest report, by its position
   */
  private static Health health(String voters, int self, IntUnaryOperator reportedAt) {
    List<Report> reports = new ArrayList<>();
    Report.Duration none = Report.Duration.NONE;
    for (int i = 0; i < voters.length(); i++) {
      if (voters.charAt(i) != '-') {
        boolean isDead = voters.charAt(i) == 'D';
        Standing standing =
            isDead ? Standing.READY : Standing.values()["RUL".indexOf(voters.charAt(i))];
        reports.add(
            new Report(
                new NodeId(i + 1),
                isDead ? 0 : Math.floorDiv(reportedAt.applyAsInt(i), WINDOW),
                new Report.Vitals(false, none, none, none, 0, Report.Queue.EMPTY, 0, 0, standing),
                List.of()));
      }
    }
    return new Health(new NodeId(self), reports, List.of());
  }
}
