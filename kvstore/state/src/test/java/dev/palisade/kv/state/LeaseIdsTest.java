package dev.palisade.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.command.Command;
import dev.palisade.kv.state.command.Outcome;
import dev.palisade.kv.state.command.Request;
import dev.palisade.kv.state.store.Continuation;
import dev.palisade.raft.Entry;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.clock.Hlc;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaseIdsTest {
  private static final long NOW_MILLIS = 1_770_091_506_000L;

  private final TestMachine kv = newStore();

  @Test
  void aStoreThatIsSetUpAnewPicksOtherIds() {
    assertThat(grant(kv, NOW_MILLIS)).isEqualTo(1_770_091_506_000_000L);
    assertThat(grant(newStore(), NOW_MILLIS + 1)).isEqualTo(1_770_091_506_001_000L);
  }

  @Test
  void idsRiseAcrossRestartsWhileTheClockStandsOrStepsBack() {
    long last = grant(kv, NOW_MILLIS);
    for (int i = 0; i < 1_100; i++) {
      kv.run(new Command.RevokeLease(last, List.of()));
      kv.reopen();
      assertThat(grant(kv, NOW_MILLIS - i)).isEqualTo(++last);
    }
    assertThat(grant(kv, NOW_MILLIS + 1)).isEqualTo(last + 1);
  }

  @Test
  void neitherChosenIdsNorAWrongClockMakeIdsLarge() {
    long first = grant(kv, NOW_MILLIS);
    kv.run(new Command.GrantLeaseAs(first + 1, 1_000));
    kv.run(new Command.GrantLeaseAs(Long.MAX_VALUE, 1_000));

    assertThat(grant(kv, Hlc.MAX_MILLIS)).isEqualTo(first + 2);
  }

  @ParameterizedTest
  @ValueSource(longs = {-60_000, 60_000})
  void aRestoredStoreSkipsTheIdsThatFollowedItsBackup(long laterMillis) {
    TestMachine backup = newStore();
    assertThat(grant(backup, NOW_MILLIS)).isEqualTo(grant(kv, NOW_MILLIS));
    long afterBackup = grant(kv, NOW_MILLIS + 30_000);

    backup.machine.forgetMembership();
    backup.machine.continueIn(Continuation.NEW_EPOCH);

    assertThat(grant(backup, NOW_MILLIS + laterMillis)).isStrictlyBetween(afterBackup, 1L << 53);
    assertThat(backup.machine.recomputeHash()).isEqualTo(backup.machine.stateHash());
  }

  @Test
  void anOldLogKeepsItsIds() {
    assertThat(grant(new TestMachine().atLevel(FeatureLevel.ANY_NODE), NOW_MILLIS)).isEqualTo(2);
  }

  private static TestMachine newStore() {
    return new TestMachine().atLevel(FeatureLevel.ONE_TRANSACTION);
  }

  private static long grant(TestMachine at, long millis) {
    Request request = new Request(null, new Command.GrantLease(1_000));
    Entry entry = TestMachine.entry(at.machine.appliedIndex() + 1, Hlc.of(millis, 0), request);
    return ((Outcome.LeaseGranted) at.machine.apply(List.of(entry)).getFirst()).lease();
  }
}
