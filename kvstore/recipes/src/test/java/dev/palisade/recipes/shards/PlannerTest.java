package dev.palisade.recipes.shards;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PlannerTest {
  private static final int MEMBERS = 7;

  static IntStream seeds() {
    return IntStream.rangeClosed(1, 40);
  }

  @Test
  void aThirdMemberTakesAThirdFromBoth() {
    Plan two = Planner.next(Plan.EMPTY, 12, names("a", "b"), names());

    assertThat(two.members()).isEqualTo(Map.of("a", "0-5", "b", "6-11"));
    assertThat(Planner.next(two, 12, names("a", "b", "c"), names()).members())
        .isEqualTo(Map.of("a", "0-3", "b", "6-9", "c", "4-5,10-11"));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void countsDifferByAtMostOneAndTheFewestShardsMove(int seed) {
    SplittableRandom rng = new SplittableRandom(seed);
    int shards = 1 + rng.nextInt(seed % 2 == 0 ? 12 : 1_100);
    Plan plan = Plan.EMPTY;
    for (int round = 0; round < 30; round++) {
      SortedSet<String> present = someOf(rng);
      present.add("m" + rng.nextInt(MEMBERS));
      shards += rng.nextInt(8) == 0 ? rng.nextInt(5) : 0;

      Plan next = Planner.next(plan, shards, present, names());

      assertEachShardOnce(next, shards);
      assertBalanced(next, present);
      assertThat(next.members().keySet()).isEqualTo(present);
      assertThat(kept(plan, next)).isEqualTo(mostThatCanStay(plan, shards, present));
      plan = next;
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void membersThatAreAwayGainNothingAndPlanningAgainChangesNothing(int seed) {
    SplittableRandom rng = new SplittableRandom(seed);
    int shards = 1 + rng.nextInt(seed % 2 == 0 ? 12 : 1_100);
    Plan plan = Plan.EMPTY;
    for (int round = 0; round < 30; round++) {
      SortedSet<String> present = someOf(rng);
      present.add("m" + rng.nextInt(MEMBERS));
      SortedSet<String> away = someOf(rng);
      away.retainAll(plan.members().keySet());
      away.removeAll(present);

      Plan next = Planner.next(plan, shards, present, away);

      assertEachShardOnce(next, shards);
      assertBalanced(next, present);
      for (String member : away) {
        BitSet gained = next.shardsOf(member);
        gained.andNot(plan.shardsOf(member));
        assertThat(gained.isEmpty()).as("%s gains %s", member, gained).isTrue();
      }
      assertThat(Planner.next(next, shards, present, away)).isEqualTo(next);
      plan = next;
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void nothingMovesWhileMembersRestart(int seed) {
    SplittableRandom rng = new SplittableRandom(seed);
    int shards = 1 + rng.nextInt(200);
    SortedSet<String> all = someOf(rng);
    Plan plan =
        Planner.next(Planner.next(Plan.EMPTY, shards, someOf(rng), names()), shards, all, names());
    SortedSet<String> away = someOf(rng);
    away.retainAll(all);
    all.removeAll(away);

    assertThat(Planner.next(plan, shards, all, away)).isEqualTo(plan);
  }

  /** Tries every choice of the members that get one shard more. */
  private static int mostThatCanStay(Plan plan, int shards, SortedSet<String> present) {
    List<String> members = new ArrayList<>(present);
    int most = 0;
    for (int choice = 0; choice < 1 << members.size(); choice++) {
      if (Integer.bitCount(choice) == shards % members.size()) {
        int staying = 0;
        for (int i = 0; i < members.size(); i++) {
          int share = shards / members.size() + ((choice >> i) & 1);
          staying += Math.min(share, plan.shardsOf(members.get(i)).cardinality());
        }
        most = Math.max(most, staying);
      }
    }
    return most;
  }

  private static int kept(Plan before, Plan after) {
    int kept = 0;
    for (String member : after.members().keySet()) {
      BitSet both = after.shardsOf(member);
      both.and(before.shardsOf(member));
      kept += both.cardinality();
    }
    return kept;
  }

  private static void assertEachShardOnce(Plan plan, int shards) {
    assertThat(
            plan.members().keySet().stream()
                .flatMapToInt(member -> plan.shardsOf(member).stream())
                .sorted()
                .toArray())
        .isEqualTo(IntStream.range(0, shards).toArray());
  }

  private static void assertBalanced(Plan plan, SortedSet<String> members) {
    IntSummaryStatistics counts =
        members.stream().mapToInt(each -> plan.shardsOf(each).cardinality()).summaryStatistics();
    assertThat(counts.getMax() - counts.getMin()).as("%s", plan).isLessThanOrEqualTo(1);
  }

  private static SortedSet<String> someOf(SplittableRandom rng) {
    SortedSet<String> some = new TreeSet<>();
    IntStream.range(0, MEMBERS).filter(i -> rng.nextBoolean()).forEach(i -> some.add("m" + i));
    return some;
  }

  private static SortedSet<String> names(String... names) {
    return new TreeSet<>(List.of(names));
  }
}
