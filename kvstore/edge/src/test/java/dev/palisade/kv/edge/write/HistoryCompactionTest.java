package dev.palisade.kv.edge.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.admission.Space;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.MalformedPayloadException;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.raft.core.Effect.Refusal;
import dev.palisade.raft.replica.PendingProposal;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Which compaction the leader proposes next. */
class HistoryCompactionTest {
  @Test
  void olderRevisionsThanAreKeptAreCompactedAFewAtATime() throws Exception {
    HistoryCompaction compaction = keeping(100_000);

    assertThat(compaction.next(100_799, 0, count -> count, 1))
        .as("799 are not worth an entry")
        .isNull();
    assertThat(revision(compaction.next(100_800, 0, count -> count, 1))).isEqualTo(800);

    compaction = keeping(100_000);
    assertThat(revision(compaction.next(500_000, 300_000, count -> count, 1))).isEqualTo(301_000);
  }

  @Test
  void onlyOneCompactionIsUnderWayHoweverTheOneBeforeEnded() throws Exception {
    HistoryCompaction compaction = keeping(10);

    PendingProposal<Outcome> first =
        Optional.ofNullable(compaction.next(20, 0, count -> count, 1)).orElseThrow();
    assertThat(compaction.next(30, 0, count -> count, 1)).isNull();
    first.done(new Outcome.Compacted(10));
    PendingProposal<Outcome> second =
        Optional.ofNullable(compaction.next(30, 10, count -> count, 1)).orElseThrow();
    assertThat(revision(second)).isEqualTo(20);
    second.refused(Refusal.NOT_LEADER);
    Optional.ofNullable(compaction.next(30, 10, count -> count, 1)).orElseThrow().expired();
    Optional.ofNullable(compaction.next(30, 10, count -> count, 1)).orElseThrow().unknown();
    assertThat(compaction.next(30, 10, count -> count, 1)).isNotNull();
  }

  @Test
  void nothingIsDroppedWhenAllIsToBeKept() throws IOException {
    HistoryCompaction compaction = keeping(0);

    assertThat(compaction.isIdle()).isTrue();
    assertThat(compaction.next(1_000_000_000, 0, count -> count, 1)).isNull();
  }

  private static long revision(@Nullable PendingProposal<Outcome> compaction)
      throws MalformedPayloadException {
    PendingProposal<Outcome> due = Optional.ofNullable(compaction).orElseThrow();
    return ((Command.Compact) RequestCodec.decode(due.payload()).command()).revision();
  }

  private static HistoryCompaction keeping(long revisions) throws IOException {
    OneNode node = new OneNode(OneNode.SETTINGS);
    return new HistoryCompaction(revisions, 0, false, new Space(node), node);
  }
}
