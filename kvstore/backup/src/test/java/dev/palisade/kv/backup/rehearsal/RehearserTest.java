package dev.palisade.kv.backup.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.backup.archive.Archive;
import dev.palisade.kv.backup.archive.Names;
import dev.palisade.kv.backup.rehearsal.RehearsingNode.Result;
import dev.palisade.raft.clock.TimeSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three nodes on simulated clocks. They apply an entry each second, and the archive is one behind.
 */
class RehearserTest {
  private static final long MINUTE = 60;
  private static final long HOUR = 3_600;
  private static final long INTERVAL = 4 * HOUR;

  private final Target archive = new Target();
  private final List<Long> begun = new ArrayList<>();
  private final List<String> repairs = new ArrayList<>();
  private final ArrayDeque<Result> results = new ArrayDeque<>();
  private long second;
  private final List<Node> nodes = List.of(new Node(), new Node(), new Node());
  private int leader;
  private long takesSeconds = 10;
  private long archivedUpTo = Long.MAX_VALUE;
  private Runnable eachSecond = () -> {};

  @Test
  void theFirstComesAfterFiveMinutesAndEveryNodeKnowsItAlsoAfterARestart() {
    pass(HOUR);
    nodes.get(0).restart();
    pass(1);
    assertThat(begun).containsExactly(301L);
    for (Node node : nodes) {
      assertThat(node.rehearser.success())
          .isEqualTo(new RehearsalReport.Success(300, 1_000 * (second - 311), 10_000));
      assertThat(node.rehearser.problem()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void electionsAndJumpingClocksNeitherStarveNorMultiplyThem(long seed) {
    Random random = new Random(seed);
    takesSeconds = 20 * MINUTE;
    eachSecond =
        () -> {
          leader = random.nextInt(3);
          nodes.get(leader).aheadSeconds = random.nextLong(-100 * HOUR, 100 * HOUR);
        };
    pass(24 * HOUR);
    assertThat(begun).hasSize(6);
    for (int i = 1; i < begun.size(); i++) {
      assertThat(begun.get(i) - begun.get(i - 1) - takesSeconds)
          .isBetween(INTERVAL - MINUTE, INTERVAL + 2 * MINUTE);
    }
  }

  @Test
  void aReportFromTheFutureDoesNotStarveNodesThatOftenRestart() {
    nodes.get(0).aheadSeconds = 1_000 * HOUR;
    pass(HOUR);
    nodes.get(0).aheadSeconds = 0;
    for (int hour = 0; hour < 7; hour++) {
      nodes.forEach(Node::restart);
      pass(HOUR);
    }
    assertThat(begun).hasSize(3);
  }

  @Test
  void anotherHashFailsAndIsRepeatedAfterANewSnapshot() {
    results.add(new Result.Restored("other"));
    pass(320);
    assertThat(problem(0)).contains("entry 300 with state hash other, but the cluster had hash300");
    assertThat(nodes.get(0).rehearser.success().index()).isZero();
    assertThat(repairs).containsExactly("base");
    archivedUpTo = 0;
    pass(10 * MINUTE);
    assertThat(begun).hasSize(1);
    assertThat(problem(2)).isEqualTo(problem(0));
    archivedUpTo = Long.MAX_VALUE;
    pass(2 * MINUTE);
    assertThat(begun).hasSize(2);
    assertThat(problem(2)).isEmpty();
  }

  @Test
  void damageThatOutlastsItsRepairGetsANewSnapshot() {
    results.addAll(Collections.nCopies(2, new Result.Damaged("log/a", "it is damaged")));
    pass(HOUR);
    assertThat(repairs).containsExactly("log/a", "log/a", "base");
    assertThat(problem(0)).isEmpty();
  }

  @Test
  void aLastingFailureIsRepeatedLessOftenDownToOnceAnHour() {
    results.addAll(Collections.nCopies(100, new Result.Failed("no room".repeat(1_000))));
    pass(4 * HOUR);
    assertThat(begun)
        .extracting(at -> at / MINUTE)
        .containsExactly(5L, 6L, 8L, 12L, 20L, 36L, 69L, 129L, 189L);
    assertThat(repairs).isEmpty();
    assertThat(problem(1)).contains("no room");
  }

  @Test
  void theRehearsalOfAKilledNodeIsRepeated() throws IOException {
    pass(MINUTE);
    new RehearsalReport(1, nodes.get(1).wallMillis(), RehearsalReport.NONE.success(), 1, true, "")
        .write(archive);
    pass(HOUR);
    assertThat(begun).containsExactly(361L);
  }

  @Test
  void aTargetThatTakesNoReportGetsItLaterAndNoFurtherRehearsal() {
    archive.isFull = true;
    pass(HOUR);
    archive.isFull = false;
    pass(3 * MINUTE);
    assertThat(begun).hasSize(1);
    assertThat(nodes.get(1).rehearser.success().index()).isEqualTo(300);
  }

  @Test
  void withoutAnArchiveOfItsOwnNothingIsWrittenAndOneIsOverdue() {
    archivedUpTo = 0;
    pass(INTERVAL + HOUR);
    assertThat(problem(0)).isEmpty();
    pass(1);
    assertThat(problem(0)).contains("for 5 h");
    assertThat(archive.objects).doesNotContainKey(RehearsalReport.NAME);
  }

  @Test
  void itRestoresNoMomentBeforeTheNewestSnapshot() throws IOException {
    archive.put(Names.of(Names.BASES, 305, 1), new byte[0]);
    pass(HOUR);
    assertThat(nodes.get(0).rehearser.success().index()).isEqualTo(305);
  }

  @Test
  void aPutThatArrivesAgainLateDoesNotUndoTheResult() throws IOException {
    List<byte[]> seen = new ArrayList<>();
    eachSecond =
        () -> Optional.ofNullable(archive.objects.get(RehearsalReport.NAME)).ifPresent(seen::add);
    pass(320);
    archive.put(RehearsalReport.NAME, seen.getFirst());
    pass(HOUR);
    assertThat(begun).hasSize(1);
    assertThat(nodes.get(1).rehearser.success().index()).isEqualTo(300);
  }

  @Test
  void anUnreadableReportIsReplaced() throws IOException {
    archive.put(RehearsalReport.NAME, new byte[7]);
    pass(HOUR);
    assertThat(RehearsalReport.read(archive).success().index()).isEqualTo(300);
  }

  private String problem(int node) {
    return nodes.get(node).rehearser.problem();
  }

  private void pass(long seconds) {
    for (long end = second + seconds; second < end; ) {
      second++;
      eachSecond.run();
      nodes.forEach(Node::turn);
    }
  }

  private final class Node implements RehearsingNode, TimeSource {
    Rehearser rehearser = new Rehearser(archive, this, this, 1_000 * INTERVAL);
    long aheadSeconds;
    private boolean isRestoring;

    void restart() {
      rehearser = new Rehearser(archive, this, this, 1_000 * INTERVAL);
    }

    void turn() {
      try {
        if (!isRestoring) {
          rehearser.runOnce();
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public Optional<Reference> reference() {
      return Optional.of(new Reference(second, "hash" + second));
    }

    @Override
    public long restorableIndex() {
      return nodes.indexOf(this) == leader ? Math.min(second - 1, archivedUpTo) : 0;
    }

    @Override
    public Result restore(long index, Runnable progress) {
      assertThat(nodes).as("one rehearsal at a time").noneMatch(node -> node.isRestoring);
      begun.add(second);
      isRestoring = true;
      for (int i = 0; i < takesSeconds; i++) {
        pass(1);
        progress.run();
      }
      isRestoring = false;
      return results.isEmpty() ? new Result.Restored("hash" + index) : results.remove();
    }

    @Override
    public void suspect(String object) {
      repairs.add(object);
    }

    @Override
    public void renewBase() {
      repairs.add("base");
    }

    @Override
    public long wallMillis() {
      return 1_800_000_000_000L + 1_000 * (second + aheadSeconds);
    }

    @Override
    public long monotonicNanos() {
      return (second - HOUR) * 1_000_000_000;
    }
  }

  private static final class Target implements Archive {
    final TreeMap<String, byte[]> objects =
        new TreeMap<>(Map.of(Names.of(Names.BASES, 1, 1), new byte[0]));
    boolean isFull;

    @Override
    public void put(String name, byte[] content) throws IOException {
      if (isFull) {
        throw new Archive.FullException("it is full");
      }
      objects.put(name, content);
    }

    @Override
    public byte[] get(String name) throws IOException {
      return Optional.ofNullable(objects.get(name))
          .orElseThrow(() -> new Archive.DamagedException(name, "is missing"));
    }

    @Override
    public List<Archive.Item> list(String folder, String after, int most) {
      return objects.tailMap(after, false).keySet().stream()
          .filter(name -> name.startsWith(folder))
          .limit(most)
          .map(name -> new Archive.Item(name, 0))
          .toList();
    }

    @Override
    public void delete(String name) {
      objects.remove(name);
    }
  }
}
