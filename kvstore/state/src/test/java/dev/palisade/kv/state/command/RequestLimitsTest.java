package dev.palisade.kv.state.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.log.format.EntryCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The largest requests, in the log and in the state machine. */
class RequestLimitsTest {
  private static final RequestLimits MOST = RequestLimits.CEILING;
  private static final byte[] KEY = {'k'};

  @Test
  void theHighestSettingsGiveTheCeiling() {
    assertThat(RequestLimits.ofSettings(MOST.valueBytes(), MOST.operations())).isEqualTo(MOST);
  }

  @Test
  void theLongestEncodingFitsALogRecordWithRoomForItsCaller() {
    byte[] bound = new byte[MOST.txnBytes() / MOST.parts() / 2];
    RangeQuery.Window window = new RangeQuery.Window(-1, -1);
    RangeQuery plain = RangeQuery.of(new Command.KeyRange(bound, bound));
    Step range =
        new Step.Range(
            new RangeQuery(
                plain.keys(), Long.MAX_VALUE, plain.sorting(), plain.shape(), window, window),
            new Query.At.Revision(Long.MAX_VALUE));
    List<Step> list = Collections.nCopies(MOST.operations(), range);
    Request request = txn(new Step.Choice(List.of(), list, list));

    assertThat(Limits.check(request, MOST)).isNull();
    assertThat(RequestCodec.encode(request).remaining())
        .isLessThan(EntryCodec.MAX_PAYLOAD_BYTES - (512 << 10));
  }

  @Test
  void theLimitsRiseWithTheLevelAlsoWithinOneBatch() {
    ByteBuffer large =
        RequestCodec.encode(
            new Request(null, new Command.Put(KEY, new byte[2 << 20], List.of(), false)));
    ByteBuffer wide =
        RequestCodec.encode(
            txn(
                new Step.Choice(
                    List.of(), Collections.nCopies(4_097, new Step.Get(new byte[1])), List.of())));
    List<Entry> log = new ArrayList<>();
    for (int level : List.of(FeatureLevel.ONE_HISTORY, FeatureLevel.ANY_SIZE)) {
      add(log, EntryKind.MEMBERSHIP, ByteBuffer.wrap(new byte[] {1, (byte) level}));
      add(log, EntryKind.COMMAND, wide);
      add(log, EntryKind.COMMAND, large);
    }

    List<Outcome> outcomes = new KvStateMachine(new MemoryStore()).apply(log);

    assertThat(outcomes.get(1)).asString().contains("more than 4096 parts");
    assertThat(outcomes.get(2))
        .isEqualTo(
            new Outcome.Invalid(
                "value of 2097152 bytes (key 'k'); split it; the limit is 1048576"));
    assertThat(outcomes.subList(4, 6)).noneMatch(Outcome.Refused.class::isInstance);
  }

  private static void add(List<Entry> log, EntryKind kind, ByteBuffer payload) {
    log.add(new Entry(new EntryId(log.size() + 1, 1), kind, 0, payload));
  }

  private static Request txn(Step.Choice root) {
    return new Request(null, new Command.Txn(root, List.of(), Dialect.WHOLE));
  }
}
