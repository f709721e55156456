package dev.palisade.kv.state.prefixes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.TestMachine;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import dev.palisade.raft.Entry;
import dev.palisade.raft.clock.Hlc;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares reports with maps that know every key and version. A character stands for a byte. */
class PrefixTreeTest {
  private static final long WINDOW_MILLIS = 10_000;

  private record Old(String key, long bytes, long supersededAt) {}

  private final KvStateMachine machine = new TestMachine().machine;
  private final List<Entry> batch = new ArrayList<>();
  private final TreeMap<String, Long> live = new TreeMap<>();
  private final List<Old> history = new ArrayList<>();
  private Map<String, Long> beforeWindow = Map.of();
  private long revision = 1;
  private long wallMillis = 1_000_000;
  private long clockMillis;
  private long millisPerReading;
  private final PrefixTree tree = new PrefixTree(() -> clockMillis += millisPerReading);

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  @Tag("long")
  void aSmallStoreIsExactWhateverItsKeys(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    List<String> parts = List.of("a", "b/", "/", "\0", "ÿ", "c/", "x".repeat(1_024));
    millisPerReading = seed % 2 * 700;
    for (int i = 0; i < 900; i++) {
      String key =
          String.join(
              "", random.ints(random.nextInt(1, 5), 0, parts.size()).mapToObj(parts::get).toList());
      switch (random.nextInt(40)) {
        case 0 -> delete(key, key + "ÿ");
        case 1, 2, 3, 4, 5, 6 -> delete(key, key + "\0");
        default -> put(key, random.nextInt(100));
      }
      if (i == 300) {
        compact(random.nextLong(2, revision));
      } else if (i == 600) {
        beginWindow();
      }
    }

    for (String prefix :
        List.of("", "a", "b/", "/c/", "ÿ", "ÿÿ", "\0", "x".repeat(1_000), "none")) {
      PrefixTree.Report report = finish(prefix);
      Sizes sizes = Objects.requireNonNull(report.sizes());
      Predicate<String> rest = key -> key.startsWith(prefix);
      assertExact(sizes.total(), report.growth().total(), rest);
      for (int i = 0; i < sizes.children().size(); i++) {
        Sizes.Row child = sizes.children().get(i);
        assertExact(child, report.growth().children().get(i), keysOf(prefix, child));
        rest = rest.and(keysOf(prefix, child).negate());
      }
      assertExact(sizes.rest(), report.growth().rest(), rest);
    }
  }

  static IntStream seedsOfLargeTrees() {
    return IntStream.rangeClosed(1, Boolean.getBoolean("tests.full") ? 3 : 1);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seedsOfLargeTrees")
  @Tag("long")
  void largePrefixesAreWithinTenPerCentAmongManySmallOnes(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    for (int i = 0; i < 10_000; i++) {
      put(random.nextInt(5_000) + "/small", 10);
      put("hot/" + random.nextInt(100), random.nextInt(1 + i / 10));
      put("gone/" + i, random.nextInt(300));
    }
    delete("gone/", "gone0");
    millisPerReading = 500;

    assertThat(ask("").sizes()).as("after the first of several calls").isNull();
    Sizes sizes = Objects.requireNonNull(finish("").sizes());

    assertThat(sizes.total().live()).isEqualTo(sum(live, _ -> true));
    assertThat(sizes.total().history().count()).isEqualTo(history.size());
    assertThat(sizes.children())
        .hasSize(HistoryCount.LISTED_CHILDREN)
        .map(row -> name("", row))
        .startsWith("hot/", "gone/");
    for (Sizes.Row row : sizes.children().subList(0, 2)) {
      Amount exact = historyOf(keysOf("", row));
      assertThat(row.history().count()).isCloseTo(exact.count(), withinPercentage(10));
      assertThat(row.history().bytes()).isCloseTo(exact.bytes(), withinPercentage(10));
    }
    for (Sizes.Row row : sizes.children()) {
      Amount exact = historyOf(keysOf("", row));
      assertThat(row.live()).isEqualTo(sum(live, keysOf("", row)));
      assertThat(row.history())
          .matches(it -> it.isCountEstimated() || it.count() == exact.count())
          .matches(it -> it.areBytesEstimated() || it.bytes() == exact.bytes());
    }
  }

  @Test
  void leaksAreNamedAtTheirDepthBesideOverwritesChurnAndDeletions() {
    for (int i = 0; i < 3_000; i++) {
      put("/registry/pods/" + i, 100);
      put("/registry/events/old/" + i, 10);
      put("queue/" + i + "/job", 10);
    }
    beginWindow();
    delete("/registry/events/old/", "/registry/events/old0");
    for (int i = 0; i < 3_000; i++) {
      put("/registry/pods/" + i, 100);
      put("queue/new-" + i + "/job", 10);
      delete("queue/" + i + "/", "queue/" + i + "0");
      put("app/sessions/" + i / 6 + "/" + i % 6, 50);
      if (i % 100 == 0) {
        put("/registry/events/team-7/" + i, 500);
      }
    }

    List<Growth.Growing> fastest = finish("").growth().fastest();

    assertThat(fastest)
        .map(each -> text(each.prefix()) + " " + each.amount().count())
        .containsExactly("app/sessions/ 3000", "/registry/events/team-7/ 30");
    assertThat(fastest.getLast().amount().bytes()).isCloseTo(30L * 528, withinPercentage(10));
  }

  @Test
  @Tag("long")
  void aMillionDistinctPrefixesNeitherFillTheMemoryNorHideALeak() {
    GrowingPrefixes growing = new GrowingPrefixes(new byte[0]);
    int mostNodes = 0;
    for (int i = 0; i < 1_000_000; i++) {
      growing.add(bytes(i % 100 == 0 ? "app/leak/" + i : "users/" + i + "/name"), 1);
      mostNodes = Math.max(mostNodes, growing.nodes());
    }

    assertThat(mostNodes).isLessThanOrEqualTo(GrowingPrefixes.MOST_NODES);
    assertThat(growing.find(10)).map(PrefixTreeTest::text).containsExactly("users/", "app/leak/");
  }

  @Test
  void aCompactionShortensTheWindow() {
    put("a/1", 1);
    compact(revision);
    wallMillis += 3_000;
    put("a/2", 1);

    Growth growth = finish("").growth();

    assertThat(growth.millis()).isEqualTo(3_000);
    assertThat(growth.total()).isEqualTo(Amount.exact(1, 4));
  }

  @Test
  void aCountContinuesAfterItsHistoryWasCompacted() {
    for (int i = 0; i < 500; i++) {
      put("a", 1);
    }
    millisPerReading = 700;
    assertThat(ask("").hasHistory()).isFalse();

    compact(revision);

    assertThat(finish("").hasHistory()).isTrue();
  }

  @Test
  void aCountIsReusedUntilItIsOldOrExpired() {
    millisPerReading = 10;
    assertThat(countedKeys()).isZero();
    put("a", 1);
    assertThat(countedKeys()).isZero();
    tree.expire(new byte[0]);
    assertThat(countedKeys()).isEqualTo(1);
    put("b", 1);
    clockMillis += 60_000;
    assertThat(countedKeys()).isEqualTo(2);
  }

  private long countedKeys() {
    return Objects.requireNonNull(finish("").sizes()).total().live().count();
  }

  private void assertExact(Sizes.Row row, Amount growth, Predicate<String> keys) {
    Amount now = sum(live, keys);
    Amount before = sum(beforeWindow, keys);
    assertThat(row.live()).isEqualTo(now);
    assertThat(row.history()).isEqualTo(historyOf(keys));
    assertThat(growth)
        .isEqualTo(Amount.exact(now.count() - before.count(), now.bytes() - before.bytes()));
  }

  private static Predicate<String> keysOf(String prefix, Sizes.Row child) {
    String name = name(prefix, child);
    return child.name().isPrefix() ? key -> key.startsWith(name) : name::equals;
  }

  private static String name(String prefix, Sizes.Row child) {
    return text(child.name().after(bytes(prefix)));
  }

  private static Amount sum(Map<String, Long> sizes, Predicate<String> keys) {
    return sizes.entrySet().stream()
        .filter(each -> keys.test(each.getKey()))
        .map(each -> Amount.exact(1, each.getValue()))
        .reduce(Amount.NONE, Amount::plus);
  }

  private Amount historyOf(Predicate<String> keys) {
    return history.stream()
        .filter(old -> keys.test(old.key()))
        .map(old -> Amount.exact(1, old.bytes()))
        .reduce(Amount.NONE, Amount::plus);
  }

  private PrefixTree.Report finish(String prefix) {
    return Stream.generate(() -> ask(prefix))
        .limit(1_000)
        .filter(report -> !report.isCounting())
        .findFirst()
        .orElseThrow();
  }

  private PrefixTree.Report ask(String prefix) {
    apply();
    try (StateView view = machine.view()) {
      return tree.report(view.prefixes(), bytes(prefix), wallMillis, WINDOW_MILLIS);
    }
  }

  private void beginWindow() {
    wallMillis += WINDOW_MILLIS;
    beforeWindow = new TreeMap<>(live);
  }

  private void put(String key, int valueBytes) {
    revision++;
    Long old = live.put(key, (long) key.length() + valueBytes);
    if (old != null) {
      history.add(new Old(key, old, revision));
    }
    run(new Command.Put(bytes(key), new byte[valueBytes], List.of(), false));
  }

  private void delete(String from, String toExclusive) {
    Map<String, Long> gone = live.subMap(from, toExclusive);
    if (!gone.isEmpty()) {
      revision++;
      gone.forEach((key, size) -> history.add(new Old(key, size, revision)));
      gone.clear();
      run(
          new Command.Delete(
              new Command.KeyRange(bytes(from), bytes(toExclusive)), List.of(), false));
    }
  }

  private void compact(long upTo) {
    history.removeIf(old -> old.supersededAt() <= upTo);
    run(new Command.Compact(upTo));
  }

  private void run(Command command) {
    long index = machine.appliedIndex() + batch.size() + 1;
    batch.add(
        TestMachine.entry(index, Hlc.of(wallMillis, (int) index), new Request(null, command)));
    if (batch.size() > 30 + index / 10) {
      apply();
    }
  }

  private void apply() {
    if (!batch.isEmpty()) {
      assertThat(machine.apply(List.copyOf(batch))).noneMatch(Outcome.Refused.class::isInstance);
      batch.clear();
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }
}
