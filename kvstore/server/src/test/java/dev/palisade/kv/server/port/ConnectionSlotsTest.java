package dev.palisade.kv.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.admission.Admission;
import dev.palisade.kv.edge.admission.Connection;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Which connection makes room, and when. Times are seconds from the start of the test. */
class ConnectionSlotsTest {
  private final long start = System.nanoTime();
  private final ConnectionSlots slots = new ConnectionSlots(1, "idle");

  @Test
  void theConnectionThatHasBeenIdleTheLongestMakesRoom() {
    ConnectionSlots two = new ConnectionSlots(2, "idle");
    List<EmbeddedChannel> sockets = List.of(new EmbeddedChannel(), new EmbeddedChannel());
    for (int i = 0; i < 2; i++) {
      ClientConnection connection = new ClientConnection(sockets.get(i), start);
      connection.enter(two, two, start);
      connection.identified();
      connection.active(at(200 - i));
    }

    assertThat(two.makeRoom(at(199))).isFalse();
    assertThat(two.makeRoom(at(300))).isTrue();
    assertThat(sockets).extracting(EmbeddedChannel::isOpen).containsExactly(true, false);
  }

  @Test
  void aConnectionStaysUntilItsLastWatchEnds() {
    ClientConnection watcher = identifiedIn(slots);
    watcher.addKeepingCalls(2);
    watcher.addKeepingCalls(-1);
    assertThat(slots.makeRoom(at(100_000))).isFalse();

    watcher.addKeepingCalls(-1);
    assertThat(slots.makeRoom(at(100_000))).isTrue();
  }

  @Test
  void aConnectionStaysUntilItsLongestLeaseEnds() {
    ClientConnection holder = identifiedIn(slots);
    holder.leased(at(0), 600_000);
    holder.leased(at(200));
    holder.leased(at(300), 5_000);

    assertThat(slots.makeRoom(at(799))).isFalse();
    assertThat(slots.makeRoom(at(800))).isTrue();
  }

  @Test
  void aConnectionStaysWhileItWaitsForAnAnswer() {
    ClientConnection waiter = identifiedIn(slots);
    Admission room = new Admission(1, 1, Connection::waitingUse);
    assertThat(room.admit(waiter, 1)).isTrue();
    assertThat(slots.makeRoom(at(500))).isFalse();

    room.release(waiter, 1);
    assertThat(slots.makeRoom(at(501))).isTrue();
  }

  @Test
  void aStrangerCannotKeepItsSlotBySendingBytes() {
    ClientConnection stranger = new ClientConnection(null, start);
    stranger.enter(slots, slots, start);
    stranger.active(at(2));

    assertThat(slots.makeRoom(at(2))).isTrue();
  }

  @Test
  void evenABusyConnectionLeavesTheReserveAfterFiveSeconds() {
    ConnectionSlots reserve = new ConnectionSlots(1, "over");
    identifiedIn(reserve).active(at(5));

    assertThat(reserve.makeRoom(at(4))).isFalse();
    assertThat(reserve.makeRoom(at(5))).isTrue();
  }

  @Test
  void clientsGetOnlyTheOpenFilesThatTheNodeLeaves() {
    assertThat(List.of(1_024, 4_096, 65_536, -1))
        .map(files -> ClientCapacity.connectionsWithin(files, 12_000))
        .containsExactly(896, 2_560, 12_000, 12_000);
  }

  private ClientConnection identifiedIn(ConnectionSlots room) {
    ClientConnection connection = new ClientConnection(null, start);
    connection.enter(room, slots, start);
    connection.identified();
    return connection;
  }

  private long at(long seconds) {
    return start + TimeUnit.SECONDS.toNanos(seconds);
  }
}
