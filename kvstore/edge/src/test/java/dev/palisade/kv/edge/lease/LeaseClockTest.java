package dev.palisade.kv.edge.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.KvStateMachine;
import dev.palisade.kv.state.codec.RequestCodec;
import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.lease.LeaseView;
import dev.palisade.kv.state.store.MemoryStore;
import dev.palisade.raft.Entry;
import dev.palisade.raft.EntryId;
import dev.palisade.raft.EntryKind;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LeaseClockTest {
  private static final long MILLI = 1_000_000;

  private static final long TICK_MILLIS = 50;
  private static final long TTL_MILLIS = 60_000;

  private final KvStateMachine machine = new KvStateMachine(new MemoryStore());
  private long lastIndex;
  private long nowMillis;

  /** How many entries the leaders proposed. */
  private int decided;

  /** How many renewals went through the log. */
  private int renewed;

  private void apply(Request request, long term) {
    EntryId id = new EntryId(++lastIndex, term);
    machine.apply(
        List.of(new Entry(id, EntryKind.COMMAND, lastIndex, RequestCodec.encode(request))));
  }

  /** A node leads in this term for a while; the client renews the lease this often, or never. */
  private void lead(long term, long millis, long renewEveryMillis) {
    LeaseClock clock = new LeaseClock();
    for (long end = nowMillis + millis; nowMillis < end; nowMillis += TICK_MILLIS) {
      LeaseView lease = machine.ownership().lease(1);
      if (lease == null) {
        return;
      }
      long nanos = nowMillis * MILLI;
      boolean renews = renewEveryMillis > 0 && nowMillis % renewEveryMillis == 0;
      if (renews && !clock.renew(lease, nanos)) {
        apply(new Request(null, new Command.RenewLeases(List.of(1L))), term);
        renewed++;
      }
      for (Command each : clock.decide(machine.ownership(), term, nanos)) {
        apply(new Request(null, each), term);
        decided++;
        clock.ended();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1_500, 7_000, 20_000, 29_000, 31_000, 45_000})
  void theLeaseOfAClientThatIsGoneEndsHoweverOftenTheLeaderChanges(long leadsMillis) {
    apply(new Request(null, new Command.GrantLease(TTL_MILLIS)), 1);

    for (long term = 1; machine.ownership().lease(1) != null; term++) {
      lead(term, leadsMillis, 0);
      assertThat(nowMillis).as("milliseconds in term %d", term).isLessThan(4 * TTL_MILLIS);
    }

    assertThat(nowMillis).isGreaterThanOrEqualTo(TTL_MILLIS);
    assertThat(decided).isLessThanOrEqualTo((int) (nowMillis / 1_000));
  }

  @ParameterizedTest
  @CsvSource({"1900, 1500", "5000, 300"})
  void itAlsoEndsIfTheLeaseOrEveryTermIsShort(long ttlMillis, long leadsMillis) {
    apply(new Request(null, new Command.GrantLease(ttlMillis)), 1);

    for (long term = 1; machine.ownership().lease(1) != null; term++) {
      lead(term, leadsMillis, 0);
      assertThat(nowMillis).isLessThan(20 * ttlMillis);
    }
    assertThat(nowMillis).isGreaterThanOrEqualTo(ttlMillis);
  }

  @Test
  void aLivingClientRenewsThroughTheLogInOneOfFourTerms() {
    apply(new Request(null, new Command.GrantLease(TTL_MILLIS)), 1);

    for (long term = 1; term <= 100; term++) {
      lead(term, 25_000, TTL_MILLIS / 3);
    }

    assertThat(machine.ownership().lease(1)).isNotNull();
    assertThat(renewed).isLessThanOrEqualTo(25);
  }
}
