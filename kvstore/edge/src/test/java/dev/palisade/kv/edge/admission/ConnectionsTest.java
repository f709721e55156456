package dev.palisade.kv.edge.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.node.ClientTurns;
import dev.palisade.raft.clock.TimeSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Closes connections for which this node holds much data while their clients read nothing. */
class ConnectionsTest {
  private final Clock clock = new Clock();
  private final Connections connections = new Connections(clock);

  private static final class Clock implements TimeSource {
    private long seconds;

    @Override
    public long wallMillis() {
      return seconds * 1_000;
    }

    @Override
    public long monotonicNanos() {
      return seconds * 1_000_000_000;
    }
  }

  private SilentConnection open() {
    SilentConnection connection = new SilentConnection();
    connections.opened(connection);
    return connection;
  }

  private void lookAfter(int seconds) {
    clock.seconds += seconds;
    connections.closeStalled(busyFor(0));
  }

  @Test
  void aConnectionThatTakesNothingIsClosedAfterFifteenSeconds() {
    SilentConnection deaf = open();
    SilentConnection idle = open();
    deaf.hold(1_000_000);
    lookAfter(0);
    lookAfter(15);
    assertThat(deaf.closed).isEmpty();
    lookAfter(1);
    assertThat(deaf.closed)
        .containsExactly(
            "1,000,000 bytes wait for it, and the client has read nothing for 16,000 ms");
    assertThat(idle.closed).isEmpty();
  }

  @Test
  void aConnectionThatTakesItsAnswersSlowlyStaysOpen() {
    SilentConnection slow = open();
    slow.hold(10_000_000);
    for (int i = 0; i < 12; i++) {
      slow.wrote(20_000);
      lookAfter(10);
    }
    assertThat(slow.closed).isEmpty();
  }

  @Test
  void whileMemoryIsShortAClientHasOneSecondFromWhenItsDataCame() {
    SilentConnection watcher = open();
    SilentConnection sender = open();
    lookAfter(0);
    clock.seconds += 4;
    watcher.hold(1_000_000);
    sender.holdPartial(1_000_000);

    lackMemory(0, 0);
    lackMemory(1, 0);
    assertThat(List.of(watcher, sender)).allMatch(each -> each.closed.isEmpty());
    lackMemory(1, 0);

    assertThat(List.of(watcher, sender)).allMatch(each -> each.closed.size() == 1);
  }

  @Test
  void aConnectionAtTheEndOfTheNodesBacklogHasTheFullFifteenSeconds() {
    List<String> closed = new ArrayList<>();
    Connection last =
        new Connection(0) {
          @Override
          public void close(String why) {
            closed.add(why);
          }

          @Override
          public boolean waitsForNode() {
            return true;
          }
        };
    connections.opened(last);
    last.hold(16_000);

    lackMemory(0, 0);
    lackMemory(15, 0);
    assertThat(closed).isEmpty();

    lackMemory(1, 0);
    assertThat(closed).hasSize(1);
  }

  @Test
  void aSlowUploadIsProgressUnlessAnswersWait() {
    SilentConnection sender = open();
    SilentConnection deaf = open();
    deaf.hold(1_000);

    for (int i = 0; i < 3; i++) {
      for (Connection each : List.of(sender, deaf)) {
        each.holdPartial(20_000);
        each.uploaded(20_000);
      }
      lookAfter(10);
    }

    assertThat(sender.closed).isEmpty();
    assertThat(deaf.closed).hasSize(1);
  }

  @Test
  void theTimeInWhichTheNodeIsTooBusyToSendDoesNotCount() {
    SilentConnection watcher = open();
    watcher.hold(1_000_000);

    lackMemory(0, 0);
    lackMemory(0, 3);
    lackMemory(1, 0);
    connections.closeStalled(busyFor(60));

    assertThat(watcher.closed).isEmpty();
  }

  /**
   * After some seconds an answer finds no room; the thread that sends is then busy for some more.
   */
  private void lackMemory(int afterSeconds, int busySeconds) {
    clock.seconds += afterSeconds;
    connections.memoryIsShort();
    connections.tick(clock.monotonicNanos(), busyFor(busySeconds));
  }

  private ClientTurns busyFor(int busySeconds) {
    return new ClientTurns() {
      @Override
      public void add(Runnable work) {
        clock.seconds += busySeconds;
        work.run();
      }

      @Override
      public void run() {}
    };
  }

  @Test
  void answersBeyondTwiceItsShareCloseAConnection() {
    AnswerMemory memory = new AnswerMemory(4_000, connections);
    SilentConnection greedy = open();
    assertThat(memory.hasRoom(greedy, false)).isTrue();
    memory.hold(greedy, 1_000);
    assertThat(memory.hasRoom(greedy, true)).as("its share is a quarter").isFalse();
    memory.hold(greedy, 1_000);
    assertThat(greedy.closed).isEmpty();
    memory.hold(greedy, 1);
    assertThat(greedy.closed).hasSize(1);
    memory.release(greedy, 2_001);
    assertThat(memory.heldBytes()).isZero();
  }

  @Test
  void largeAnswersLeaveAQuarterOfTheMemoryToSmallOnes() {
    AnswerMemory memory = new AnswerMemory(4_000, connections);
    for (int i = 0; i < 3; i++) {
      memory.hold(open(), 1_000);
    }
    SilentConnection another = open();
    assertThat(memory.hasRoom(another, false)).isFalse();
    assertThat(memory.hasRoom(another, true)).isTrue();
  }

  @Test
  void nobodyIsClosedForWhatAClosedConnectionHasNotReleasedYet() {
    SilentConnection greedy = open();
    greedy.holdPartial(1_000);
    SilentConnection modest = open();
    modest.holdPartial(10);
    connections.closeGreediest(800);
    connections.ended(greedy);

    connections.closeGreediest(800);

    assertThat(greedy.closed).hasSize(1);
    assertThat(modest.closed).isEmpty();
  }

  @Test
  void whenMemoryIsShortTheConnectionThatHoldsMostIsClosed() {
    AnswerMemory memory = new AnswerMemory(400, connections);
    for (int i = 0; i < 4; i++) {
      memory.hold(open(), 190);
    }
    SilentConnection greediest = open();
    greediest.holdPartial(1_000);
    memory.hold(greediest, 50);
    assertThat(greediest.closed)
        .containsExactly("memory is short, and it holds 1,050 bytes, more than any other");
  }
}
