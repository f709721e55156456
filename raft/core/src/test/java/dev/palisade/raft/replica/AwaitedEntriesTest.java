package dev.palisade.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.Origin;
import dev.palisade.raft.log.format.EntryCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A replica finds out from its own log what became of a command. */
class AwaitedEntriesTest {
  private final AwaitedEntries<String> awaited = new AwaitedEntries<>(7);
  private final List<String> ends = new ArrayList<>();

  @Test
  void anOriginSurvivesTheLogAndLeavesThePayloadAsItWas() {
    Entry entry = entry(1, 1, awaited.newOrigin());

    assertThat(EntryCodec.decode(EntryCodec.encode(entry, 0))).isEqualTo(entry);
  }

  @Test
  void aLaterTermEndsOnlyTheCommandsThatDidNotComeBeforeIt() {
    Origin committed = await("committed", 1);
    Origin dropped = await("dropped", 1);
    await("of the next leader", 2);
    Origin ofAnotherRun = new Origin(8, dropped.number());

    awaited.applied(
        List.of(entry(1, 1, ofAnotherRun), entry(2, 1, committed), entry(3, 2, null)),
        List.of("a", "b", "c"));

    assertThat(ends).containsExactly("committed: b", "dropped: lost");
  }

  @Test
  void aCommandForATermThatIsOverIsLostAtOnce() {
    awaited.applied(List.of(entry(1, 2, null)), List.of("a"));

    await("late", 1);

    assertThat(ends).containsExactly("late: lost");
  }

  @Test
  void aSnapshotHidesTheOutcomeOfWhatIsStillAwaited() {
    await("open", 1);
    awaited.forget(await("given up", 1));

    awaited.skipped();
    awaited.applied(List.of(entry(9, 2, null)), List.of("a"));

    assertThat(ends).containsExactly("open: untraceable");
  }

  private Origin await(String name, long term) {
    Origin origin = awaited.newOrigin();
    awaited.await(
        origin,
        term,
        new AwaitedEntry<>() {
          @Override
          public void applied(String result) {
            ends.add(name + ": " + result);
          }

          @Override
          public void lost() {
            ends.add(name + ": lost");
          }

          @Override
          public void untraceable() {
            ends.add(name + ": untraceable");
          }
        });
    return origin;
  }

  private static Entry entry(long index, long term, @Nullable Origin origin) {
    ByteBuffer payload = ByteBuffer.wrap(new byte[] {1, 2, 3});
    return new Entry(new EntryId(index, term), EntryKind.COMMAND, index, payload, origin);
  }
}
