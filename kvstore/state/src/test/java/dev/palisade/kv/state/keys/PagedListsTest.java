package dev.palisade.kv.state.keys;

import static dev.palisade.kv.state.TestMachine.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.StateView;
import dev.palisade.kv.state.TestMachine;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome.RangeResult;
import dev.palisade.kv.state.command.Query;
import dev.palisade.kv.state.command.RangeQuery;
import dev.palisade.kv.state.command.RangeQuery.Shape;
import dev.palisade.kv.state.command.RangeQuery.Sorting;
import dev.palisade.kv.state.command.RangeQuery.Window;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.store.Batch;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.kv.state.store.Store;
import dev.palisade.raft.Entry;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PagedListsTest {
  private static final int PAGE = 500;

  private final MemoryStore memory = new MemoryStore();
  private final KvStateMachine machine = new KvStateMachine(new Counting(memory));
  private long rows;
  private long rowsWithValues;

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

    assertThat(read(keyOf(0), 5, machine.revision())).isInstanceOf(Query.Answer.Refused.class);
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
