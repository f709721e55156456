package dev.palisade.kv.state.keys;

import static dev.palisade.kv.state.TestMachine.bytes;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.model.Descriptions;
import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.TestMachine;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Condition;
import dev.palisade.kv.state.command.Condition.Operator;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.Outcome.RangeResult;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.RangeQuery.Order;
import dev.palisade.kv.state.command.RangeQuery.Shape;
import dev.palisade.kv.state.command.RangeQuery.Sorting;
import dev.palisade.kv.state.command.RangeQuery.Window;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.command.Step;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Continuation;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.kv.state.store.Store;
import dev.palisade.kv.state.store.Store.Direction;
import dev.palisade.raft.Entry;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class PagedListsTest {
  private static final int PAGE = 500;
  private static final KeyRange LIST = TestMachine.range("list/", "list0");

  private final MemoryStore memory = new MemoryStore();
  private final KvStateMachine machine = new KvStateMachine(new Counting(memory));
  private long rows;
  private long rowsWithValues;
  private long rowsOfChanges;

  /** A node that serves every page, and one of three over which a client spreads them. */
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aListReadsAFewRowsForEachKeyHoweverLongItIs(int nodes) {
    int keys = 24 * PAGE;
    apply(IntStream.range(0, keys).mapToObj(i -> put(keyOf(i))).toList());
    long revision = machine.revision();
    apply(List.of(put(keyOf(7)), TestMachine.delete(keyOf(9_000))));
    rows = 0;
    rowsWithValues = 0;

    for (int first = (nodes - 1) * PAGE; first < keys; first += nodes * PAGE) {
      assertThat(page(keyOf(first), PAGE, revision).count()).isEqualTo(keys - first);
    }

    // One count of all keys, and two tables for those of the pages; 25 rows a key without marks.
    assertThat(rows).isLessThan(keys + 3L * keys / nodes);
    assertThat(rowsWithValues).isLessThan(5L * keys / nodes / 4);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  @Tag("long")
  void everyPageHasTheKeysAndTheCountOfItsRevision(int seed) {
    Random random = new Random(seed);
    String padding = seed == 3 ? "k".repeat(4_000) : ""; // So that marks become rarer.
    TreeSet<String> live = new TreeSet<>();
    List<TreeSet<String>> keys = new ArrayList<>();
    List<Long> revisions = new ArrayList<>();
    for (int round = 0; round < 3; round++) {
      List<Command> changes = new ArrayList<>(List.of(put("a"), put("z"), TestMachine.delete("z")));
      for (int i = 0; i < (round == 0 ? 2_600 : 1_000); i++) {
        String key = keyOf(random.nextInt(2_000)) + padding;
        boolean deletes = round > 0 && random.nextBoolean();
        changes.add(deletes ? TestMachine.delete(key) : put(key));
        var _ = deletes ? live.remove(key) : live.add(key);
      }
      apply(changes);
      keys.add(new TreeSet<>(live));
      revisions.add(machine.revision());
    }

    for (int list = 0; list < 12; list++) {
      int round = random.nextInt(3);
      String from = keyOf(random.nextInt(2_000 - 150 * list));
      for (int pages = 0; pages < 3; pages++) {
        int limit = 1 + random.nextInt(60);
        RangeResult page = page(from, limit, revisions.get(round));
        List<String> rest = List.copyOf(keys.get(round).tailSet(from));
        assertThat(page.count()).as("seed %d, list %d", seed, list).isEqualTo(rest.size());
        assertThat(page.more()).isEqualTo(rest.size() > limit);
        assertThat(page.pairs())
            .map(pair -> new String(pair.key(), StandardCharsets.UTF_8))
            .isEqualTo(rest.stream().limit(limit).toList());
        from = page.more() ? rest.get(limit - 1) + "\0" : from;
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 9})
  void aPageHasTheNewestValuesHoweverManyCameBefore(int versions) {
    for (int round = 1; round <= versions; round++) {
      String prefix = round + " ";
      apply(
          IntStream.range(0, PAGE)
              .<Command>mapToObj(i -> TestMachine.put(keyOf(i), prefix + keyOf(i)))
              .toList());
    }
    apply(List.of(TestMachine.delete(keyOf(40))));
    rowsWithValues = 0;

    assertThat(page(keyOf(0), PAGE, machine.revision()).pairs())
        .hasSize(PAGE - 1)
        .allSatisfy(
            pair ->
                assertThat(pair.value()).startsWith(bytes(versions + " ")).endsWith(pair.key()));
    assertThat(rowsWithValues).isLessThan(4L * PAGE);
  }

  @Test
  void aRepeatedCountReadsOnlyTheChangesUnlessTheyWereCompacted() {
    Random random = new Random(1);
    TreeSet<String> live = new TreeSet<>();
    for (int round = 0; round < 20; round++) {
      List<Command> changes = new ArrayList<>(List.of(put("a" + round), put("list0" + round)));
      for (int i = 0; i < (round == 0 ? 5_000 : random.nextInt(200)); i++) {
        String key = keyOf(random.nextInt(4_000));
        boolean deletes = round > 0 && random.nextBoolean();
        changes.add(deletes ? TestMachine.delete(key) : put(key));
        var _ = deletes ? live.remove(key) : live.add(key);
      }
      long counted = machine.revision();
      apply(changes);
      boolean losesChanges = round % 5 == 0;
      apply(List.of(new Command.Compact(losesChanges ? machine.revision() : counted)));
      rows = 0;

      try (StateView view = machine.view()) {
        assertThat(count(view)).as("round %d", round).isEqualTo(live.size());
      }
      assertThat(rows >= live.size()).as("round %d", round).isEqualTo(losesChanges);
    }
  }

  @Test
  void anOlderViewIgnoresANewerCount() {
    apply(IntStream.range(0, 2_000).mapToObj(i -> put(keyOf(i))).toList());
    try (StateView older = machine.view()) {
      apply(List.of(put(keyOf(2_000))));
      try (StateView newer = machine.view()) {
        assertThat(List.of(count(newer), count(older), count(newer), count(newer)))
            .containsExactly(2_001L, 2_000L, 2_001L, 2_001L);
      }
    }
  }

  /** Pages of 5 MB, whose pieces all ask for the count, and pages of one key. */
  @ParameterizedTest
  @CsvSource({
    "2500, ASCENDING, 0",
    "2500, ASCENDING, 1",
    "2500, DESCENDING, 1",
    "1, ASCENDING, 1",
    "1, DESCENDING, 0"
  })
  @Tag("long")
  void aListInPiecesReadsEachValueAboutOnce(int limit, Direction direction, int revisionsBack) {
    int keys = 7_500;
    fill(keys, 2_000);
    apply(List.of(put(keyOf(7))));

    int pieces = list(keys, limit, direction, machine.revision() - revisionsBack);

    // Each piece looks at one more key.
    assertThat(rowsWithValues).isLessThanOrEqualTo(keys + 2L * pieces);
    assertThat(rows).isLessThan(3L * keys + 4L * pieces);
  }

  @ParameterizedTest
  @EnumSource
  void aListOfKeysThatWereAllDeletedSinceIsLinearToo(Direction direction) {
    int keys = 6_000;
    long revision = fill(keys, 1);
    apply(List.of(new Command.Delete(LIST, List.of(), false)));

    list(keys, 50, direction, revision);

    assertThat(rows).isLessThan(3L * keys);
    assertThat(rowsOfChanges).as("one row has all deletions").isEqualTo(1);
  }

  @Test
  void aCountOneRevisionBackReadsNoValues() {
    long revision = fill(3_000, 1);
    apply(List.of(new Command.Delete(TestMachine.range(keyOf(5), keyOf(900)), List.of(), false)));
    rowsWithValues = 0;

    assertThat(result(counting(revision)).count()).isEqualTo(3_000);
    assertThat(rowsWithValues).isZero();
  }

  @Test
  void aListFromBeforeARestoreHasItsCount() {
    long revision = fill(1_000, 1);
    machine.continueIn(Continuation.NEW_EPOCH);
    apply(List.of(TestMachine.delete(keyOf(3))));

    assertThat(result(counting(machine.revision())).count()).isEqualTo(999);
    assertThat(page(keyOf(0), 10, revision).count()).isEqualTo(1_000);
  }

  @Test
  @Tag("long")
  void countsAreRightInAnyOrderOfRangesAndRevisions() {
    Random random = new Random(1);
    TreeMap<Long, TreeSet<String>> past = new TreeMap<>();
    TreeSet<String> live = new TreeSet<>();
    String padding = "k".repeat(3_000); // So that marks are thinned out.
    for (int round = 0; round < 30; round++) {
      List<Command> changes = new ArrayList<>(List.of(put("a" + round)));
      for (int i = round == 0 ? 1_500 : random.nextInt(150); i > 0; i--) {
        String key = keyOf(random.nextInt(1_200)) + padding;
        boolean deletes = round > 0 && random.nextBoolean();
        changes.add(deletes ? TestMachine.delete(key) : put(key));
        var _ = deletes ? live.remove(key) : live.add(key);
      }
      apply(changes);
      past.put(machine.revision(), new TreeSet<>(live));
      for (int i = 0; i < 20; i++) {
        var then = List.copyOf(past.entrySet()).get(random.nextInt(past.size()));
        String bound = keyOf(random.nextInt(1_200)) + padding;
        boolean isTail = random.nextBoolean();
        KeyRange keys = isTail ? new KeyRange(bytes(bound), null) : TestMachine.range("l", bound);
        RangeQuery query =
            piece(keys, 1 + random.nextInt(9), Direction.values()[random.nextInt(2)]);

        assertThat(result(at(then.getKey(), query)).count())
            .as("round %d, read %d", round, i)
            .isEqualTo(
                (isTail ? then.getValue().tailSet(bound) : then.getValue().headSet(bound)).size());
      }
    }
  }

  static Stream<Query.Scan> longReads() {
    RangeQuery sorted =
        new RangeQuery(
            LIST,
            3,
            new Sorting(Order.VALUE, Direction.DESCENDING),
            Shape.PAIRS,
            Window.ALL,
            Window.ALL);
    Condition all = new Condition.Value(LIST, Operator.GREATER, new byte[0]);
    List<Step> steps =
        List.of(
            new Step.Get(bytes(keyOf(1))),
            new Step.Range(sorted, new Query.At.Newest()),
            new Step.Range(piece(LIST, 9, Direction.ASCENDING), new Query.At.Revision(4_000)));
    return Stream.of(
        counting(4_000),
        at(5_001, piece(LIST, 3_000, Direction.ASCENDING)),
        at(4_000, piece(LIST, 3_000, Direction.DESCENDING)),
        at(2, new RangeQuery(LIST, 9, Direction.DESCENDING, Shape.KEYS)),
        at(4_000, sorted),
        new Query.Txn(new Step.Choice(List.of(all, all), steps, List.of())));
  }

  @ParameterizedTest
  @MethodSource("longReads")
  void aReadThatIsInterruptedAtEveryPauseContinues(Query.Scan query) {
    fill(5_000, 1);
    KvStateMachine undisturbed = new KvStateMachine(new Counting(memory));
    rows = 0;
    Query.Answer expected = undisturbed.read(query);
    long expectedRows = rows;

    try (StateView view = machine.view()) {
      rows = 0;
      int pauses = 0;
      Query.Answer answer = untilPause(view, query);
      for (; answer == null && pauses < 100; pauses++) {
        answer = untilPause(view, query);
      }

      assertThat(pauses).isBetween(4, 30);
      assertThat(Descriptions.of(requireNonNull(answer))).isEqualTo(Descriptions.of(expected));
      assertThat(rows).isLessThan(expectedRows + 4L * pauses);
    }
  }

  @Test
  void anInterruptedReadThatHoldsTooMuchStartsAgain() {
    Query.Range all = at(fill(1_500, 100), RangeQuery.of(LIST));
    try (StateView view = machine.view()) {
      assertThat(untilPause(view, all)).isNull();
      view.holdAtMost(100_000);
      assertThat(untilPause(view, all)).isNull();
      view.holdAtMost(200_000);
      assertThat(untilPause(view, all))
          .isInstanceOfSatisfying(
              Query.Answer.Ranged.class, read -> assertThat(read.result().pairs()).hasSize(1_500));
    }
  }

  private static Query.@Nullable Answer untilPause(StateView view, Query.Scan query) {
    try {
      return view.read(
          query,
          () -> {
            throw new CancellationException();
          });
    } catch (CancellationException paused) {
      return null;
    }
  }

  /** Reads all keys, and returns the number of pieces. */
  private int list(int keys, int limit, Direction direction, long revision) {
    rows = 0;
    rowsWithValues = 0;
    KeyRange rest = LIST;
    int pieces = 0;
    for (int read = 0; read < keys; pieces++) {
      RangeResult piece = result(at(revision, piece(rest, limit - read % limit, direction)));
      assertThat(piece.count()).isEqualTo(keys - read);
      read += piece.pairs().size();
      assertThat(piece.more()).isEqualTo(read < keys);
      byte[] last = piece.pairs().getLast().key();
      rest =
          direction == Direction.ASCENDING
              ? new KeyRange(Arrays.copyOf(last, last.length + 1), rest.toExclusive())
              : new KeyRange(rest.from(), last);
    }
    return pieces;
  }

  private long fill(int keys, int valueBytes) {
    apply(
        IntStream.range(0, keys)
            .<Command>mapToObj(i -> TestMachine.put(keyOf(i), i + "v".repeat(valueBytes)))
            .toList());
    return machine.revision();
  }

  private static RangeQuery piece(KeyRange keys, int limit, Direction direction) {
    return new RangeQuery(
        keys,
        limit,
        new Sorting(Order.KEY, direction),
        Shape.PAIRS,
        Window.ALL,
        Window.ALL,
        new RangeQuery.Extent(true, Limits.ANSWER_BYTES));
  }

  private static Query.Range counting(long revision) {
    return at(revision, new RangeQuery(LIST, 1, Direction.ASCENDING, Shape.COUNT));
  }

  private static Query.Range at(long revision, RangeQuery query) {
    return new Query.Range(query, new Query.At.Revision(revision));
  }

  private RangeResult result(Query.Range query) {
    return ((Query.Answer.Ranged) machine.read(query)).result();
  }

  private static long count(StateView view) {
    Command.KeyRange keys = new Command.KeyRange(bytes("list/"), bytes("list0"));
    RangeQuery range = new RangeQuery(keys, 0, Sorting.BY_KEY, Shape.COUNT, Window.ALL, Window.ALL);
    Query.Answer answer = view.read(new Query.Range(range, new Query.At.Newest()), () -> {});
    return ((Query.Answer.Ranged) answer).result().count();
  }

  @Test
  void aPageThatIsTooLongIsRefused() {
    apply(
        IntStream.range(0, 5)
            .<Command>mapToObj(i -> TestMachine.put(keyOf(i), "v".repeat(1_000_000)))
            .toList());

    rowsWithValues = 0;
    assertThat(read(keyOf(0), 5, machine.revision())).isInstanceOf(Query.Answer.Refused.class);
    assertThat(rowsWithValues).as("values read in vain").isZero();
    assertThat(page(keyOf(0), 4, machine.revision()).count()).isEqualTo(5);
  }

  private static String keyOf(int number) {
    return "list/" + (100_000 + number);
  }

  private static Command put(String key) {
    return TestMachine.put(key, "value");
  }

  private void apply(List<Command> commands) {
    List<Entry> entries = new ArrayList<>();
    for (Command command : commands) {
      long index = machine.appliedIndex() + entries.size() + 1;
      entries.add(TestMachine.entry(index, 1_000 * index, new Request(null, command)));
    }
    for (int applied = 0; applied < entries.size(); ) {
      applied += machine.apply(entries.subList(applied, entries.size())).size();
    }
  }

  private RangeResult page(String from, int limit, long revision) {
    return ((Query.Answer.Ranged) read(from, limit, revision)).result();
  }

  private Query.Answer read(String from, int limit, long revision) {
    Command.KeyRange keys = new Command.KeyRange(bytes(from), bytes("list0"));
    RangeQuery range =
        new RangeQuery(keys, limit, Sorting.BY_KEY, Shape.PAIRS, Window.ALL, Window.ALL);
    try (StateView view = machine.view()) {
      return view.read(new Query.Range(range, new Query.At.Revision(revision)), () -> {});
    }
  }

  /** Counts the rows that are read from it and from its snapshots. */
  private final class Counting implements Store {
    private final Store store;

    Counting(Store store) {
      this.store = store;
    }

    private void count(byte[] key) {
      rows++;
      rowsWithValues += key[0] == Layout.HISTORY ? 1 : 0;
      rowsOfChanges += key[0] == Layout.CHANGES ? 1 : 0;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
      count(key);
      return store.get(key);
    }

    @Override
    public Cursor scan(byte[] from, byte[] toExclusive, Direction direction) {
      Cursor cursor = store.scan(from, toExclusive, direction);
      return new Cursor() {
        @Override
        public boolean valid() {
          return cursor.valid();
        }

        @Override
        public byte[] key() {
          return cursor.key();
        }

        @Override
        public byte[] value() {
          return cursor.value();
        }

        @Override
        public void next() {
          count(from);
          cursor.next();
        }

        @Override
        public void seek(byte[] key) {
          count(key);
          cursor.seek(key);
        }

        @Override
        public void close() {
          cursor.close();
        }
      };
    }

    @Override
    public Store snapshot() {
      return new Counting(store.snapshot());
    }

    @Override
    public void write(Batch batch) {
      store.write(batch);
    }

    @Override
    public void flush() {
      store.flush();
    }

    @Override
    public void close() {
      store.close();
    }
  }
}
