package dev.palisade.kv.state;

import static dev.palisade.kv.state.TestMachine.delete;
import static dev.palisade.kv.state.TestMachine.guard;
import static dev.palisade.kv.state.TestMachine.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.ChangeReader.Part;
import dev.palisade.kv.state.ChangeReader.Wish;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Command.KeyRange;
import dev.palisade.kv.state.command.Limits;
import dev.palisade.kv.state.command.LockShare;
import dev.palisade.kv.state.keys.RecentRevisions;
import dev.palisade.kv.state.keys.Revision;
import dev.palisade.kv.state.keys.Revision.CarriedToken;
import dev.palisade.kv.state.store.Layout;
import dev.palisade.kv.state.store.Store;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What watches read from the store, and from the newest revisions in memory. */
class ChangeReaderTest {
  private final TestMachine kv = new TestMachine();

  @Test
  void theChangesOfSeveralBatchesAreReadFromAnyRevisionOn() {
    kv.runTogether(put("a", "1"), put("b", "2"), put("a", "3"));
    kv.runTogether(delete("a"), put("a", "5"));

    assertThat(show(read(1, Wish.CHANGE)))
        .containsExactly("2 a=1", "3 b=2", "4 a=3", "5 -a", "6 a=5");
    assertThat(show(read(4, Wish.CHANGE))).containsExactly("4 a=3", "5 -a", "6 a=5");
    assertThat(show(read(7, Wish.CHANGE))).isEmpty();
    assertThat(show(read(99, Wish.CHANGE))).isEmpty();
  }

  @Test
  void previousVersionsAreReadOnRequest() {
    kv.runTogether(put("a", "1"), put("a", "2"), delete("a"));

    assertThat(show(read(1, Wish.CHANGE_AND_PREVIOUS)))
        .containsExactly("2 a=1", "3 a=2 was 1", "4 -a was 2");
  }

  @Test
  void aLongHistoryIsReadInPartsThatNeverSplitARevision() {
    String value = "x".repeat(400_000);
    for (int i = 0; i < 4; i++) {
      kv.runTogether(put("a", value), put("b", value));
    }
    List<Long> seen = new ArrayList<>();
    int parts = 0;
    for (long next = 1; next <= kv.machine.revision(); parts++) {
      Part part = read(next, Wish.CHANGE);
      part.revisions().forEach(revision -> seen.add(revision.number()));
      next = part.throughRevision() + 1;
    }
    assertThat(seen).containsExactly(2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L);
    assertThat(parts).isEqualTo(3);
  }

  @Test
  void aPartThatHasEnoughEndsAfterAWholeRevision() {
    kv.runTogether(
        put("a", "1"),
        put("b", "2"),
        new Command.Delete(new KeyRange(new byte[] {'a'}, null), List.of(), false),
        put("c", "3"));

    try (StateView view = kv.machine.view()) {
      Part part = view.changes().read(4, _ -> Wish.CHANGE, 1 << 20, 1, () -> {});

      assertThat(part.revisions().getFirst().changes()).hasSize(2);
      assertThat(part)
          .extracting(Part::throughRevision, Part::wideRevision)
          .containsExactly(4L, 0L);
    }
  }

  @Test
  void aPartEndsBeforeAWideRevisionWhoseChangesAreReadOneByOne() {
    kv.runTogether(
        put("a", "1"),
        put("b", "2"),
        new Command.Delete(new KeyRange(new byte[] {'a'}, null), List.of(), false));

    try (StateView view = kv.machine.view()) {
      Part part = view.changes().read(3, _ -> Wish.CHANGE_AND_PREVIOUS, 200, 200, () -> {});
      ChangeReader.StoredRevision wide = view.changes().open(4);

      assertThat(show(part)).containsExactly("3 b=2");
      assertThat(part)
          .extracting(Part::throughRevision, Part::wideRevision)
          .containsExactly(3L, 4L);
      assertThat(wide.size()).isEqualTo(2);
      assertThat(wide.read(1, true).previous()).extracting(TestMachine::text).isEqualTo("2");
    }
  }

  @Test
  void tokensAreKeptAsLongAsTheChangesOfTheirBatch() {
    long token = kv.grant("job", "A");
    List<CarriedToken> carried = List.of(new CarriedToken(guard("job", token), "A"));
    kv.runTogether(
        put("a", "1"), put("a", "2", guard("job", token)), put("a", "3", guard("job", token)));

    assertThat(read(1, Wish.CHANGE).revisions())
        .extracting(Revision::tokens)
        .containsExactly(List.of(), carried, carried);
    kv.run(new Command.Compact(4));
    assertThat(read(5, Wish.CHANGE).revisions())
        .extracting(Revision::tokens)
        .containsExactly(carried);
    kv.run(new Command.Compact(5));
    try (Store.Cursor rows =
        kv.store.scan(
            new byte[] {Layout.TOKENS}, Layout.endOf(Layout.TOKENS), Store.Direction.ASCENDING)) {
      assertThat(rows.valid()).as("a row is left").isFalse();
    }
  }

  @Test
  void aTokenOfASharedLockNamesItsOwnHolderInMemoryAndInTheStore() {
    kv.run(new Command.GrantLease(10_000));
    kv.run(new Command.Acquire("job", 1, "A", LockShare.SHARED, false));
    kv.run(new Command.Acquire("job", 1, "B", LockShare.SHARED, false));
    RecentRevisions recent;
    try (StateView view = kv.machine.view()) {
      recent = view.recent();
    }
    recent.open(3, () -> {});
    kv.run(put("a", "1", guard("job", 2)));

    List<CarriedToken> carried = List.of(new CarriedToken(guard("job", 2), "A"));
    assertThat(recent.after(3)).extracting(Revision::tokens).containsExactly(carried);
    assertThat(read(4, Wish.CHANGE).revisions())
        .extracting(Revision::tokens)
        .containsExactly(carried);
  }

  @Test
  void theNewestRevisionsAreInMemoryOnceSomebodyWatches() {
    RecentRevisions recent;
    try (StateView view = kv.machine.view()) {
      recent = view.recent();
    }
    kv.run(put("a", "1"));
    List<Long> news = new ArrayList<>();
    recent.open(kv.machine.revision(), () -> news.add(kv.machine.revision()));
    kv.runTogether(put("a", "2"), put("b", "3"));

    assertThat(news).containsExactly(4L);
    assertThat(recent.after(1)).as("the first is only in the store").isNull();
    assertThat(recent.after(2)).extracting(Revision::number).containsExactly(3L, 4L);
    assertThat(recent.after(3)).extracting(Revision::number).containsExactly(4L);
    assertThat(recent.after(4)).isEmpty();

    kv.run(put("a", "x".repeat(Limits.VALUE_BYTES)));
    assertThat(recent.after(4)).as("too large for the memory").isNull();
    assertThat(recent.newest()).isEqualTo(5);
    kv.run(put("a", "6"));
    assertThat(recent.after(5)).extracting(Revision::number).containsExactly(6L);
  }

  private Part read(long from, Wish wish) {
    try (StateView view = kv.machine.view()) {
      return view.changes().read(from, _ -> wish, 1 << 20, 1 << 20, () -> {});
    }
  }

  private static List<String> show(Part part) {
    List<String> lines = new ArrayList<>();
    for (Revision revision : part.revisions()) {
      for (Revision.Change change : revision.changes()) {
        String key = new String(change.now().key(), StandardCharsets.UTF_8);
        lines.add(
            revision.number()
                + (change.isDeletion()
                    ? " -" + key
                    : " " + key + "=" + TestMachine.text(change.now()))
                + (change.previous() == null ? "" : " was " + TestMachine.text(change.previous())));
      }
    }
    return lines;
  }
}
