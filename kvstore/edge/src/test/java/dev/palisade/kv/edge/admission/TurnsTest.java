package dev.palisade.kv.edge.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.state.command.Outcome;
import dev.palisade.raft.core.Effect.Refusal;
import dev.palisade.raft.replica.PendingProposal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Parties get equal shares, however they send. */
class TurnsTest {
  private static final long TIMEOUT_NANOS = 500_000_000;

  private final Turns turns = new Turns();

  @Test
  void moreConnectionsBuyNoLargerShare() {
    IntStream.range(0, 8).forEach(_ -> send("flood", 100));
    send("user", 100);
    assertThat(Collections.frequency(serve(100), "user")).isEqualTo(50);
  }

  @Test
  void aPartyThatWaitsForItsAnswersGetsHalfBesideAFlood() {
    send("flood", 100_000);
    List<String> served = new ArrayList<>();
    for (int batch = 0; batch < 50; batch++) {
      ConnectionQueue user = send("user", 100);
      while (!user.isEmpty()) {
        served.addAll(serve(1));
      }
      served.addAll(serve(80)); // Its answers are on their way.
    }
    assertThat((double) Collections.frequency(served, "user") / served.size())
        .isBetween(0.49, 0.51);
  }

  @Test
  void aLongAbsenceBuysALimitedLeadAndStopsNobody() {
    send("steady", 100_000);
    send("late", 1);
    serve(30_000);
    send("late", 100_000);
    assertThat(serve(Turns.MOST_IN_A_ROW + 2)).startsWith("steady", "late").endsWith("steady");
    serve(2 * Turns.MOST_MISSED);
    assertThat(Collections.frequency(serve(100), "late")).isEqualTo(50);
  }

  @Test
  void absentPartiesAreForgottenOnceTheyAreMany() {
    for (int party = 0; party <= Turns.MOST_ABSENT; party++) {
      send("party " + party, 1);
      serve(1);
    }
    send("steady", 10_000);
    serve(1_000);
    send("party 0", 100);
    assertThat(Collections.frequency(serve(100), "party 0")).isBetween(50, 51);
  }

  @Test
  void theQueuesOfAPartyMayTogetherBeAsLongAsOne() {
    int length = ConnectionQueue.MOST_STANDING * 3 / 4;
    ConnectionQueue only = send("user", length);
    ConnectionQueue shared = send("flood", length);
    send("flood", length);
    serve(4);
    turns.thin(flow -> assertThat(flow.takeStale(TIMEOUT_NANOS, 0)).isNotNull());
    assertThat(only.isBackedUp()).isFalse();
    assertThat(shared.isBackedUp()).isTrue();
  }

  @Test
  void aWaitForOneCommitIsNoStandingQueue() {
    ConnectionQueue flow = send("user", 10);
    long commitNanos = TIMEOUT_NANOS / 2;

    assertThat(flow.takeStale(commitNanos / 2, commitNanos)).isNull();
    assertThat(flow.takeStale(commitNanos, commitNanos)).isNull();
  }

  private ConnectionQueue send(String party, int puts) {
    ConnectionQueue flow = new ConnectionQueue();
    turns.add(flow, party);
    Put put = new Put(party, new SilentConnection(), WorkClass.WRITE, 1, 0, TIMEOUT_NANOS, false);
    Collections.nCopies(puts, put).forEach(flow::add);
    return flow;
  }

  /** The parties of the next operations. */
  private List<String> serve(int operations) {
    List<String> parties = new ArrayList<>();
    while (parties.size() < operations) {
      parties.add(Objects.requireNonNull(turns.first().take()).party());
      turns.pass();
    }
    return parties;
  }

  private record Put(
      String party,
      Connection connection,
      WorkClass workClass,
      long cost,
      long arrivedNanos,
      long deadlineNanos,
      boolean hasEnded)
      implements QueuedOperation {
    @Override
    public boolean waitsForRoom(long nowNanos) {
      return false;
    }

    @Override
    public void beginAgain(long nowNanos, List<PendingProposal<Outcome>> proposals) {}

    @Override
    public void begin(List<PendingProposal<Outcome>> proposals) {}

    @Override
    public void refused(Refusal reason) {}

    @Override
    public void expired() {}
  }
}
