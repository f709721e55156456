package dev.palisade.kv.edge.watch;

import static dev.palisade.kv.edge.TestClient.put;
import static dev.palisade.kv.edge.watch.TestWatcher.all;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.kv.edge.observe.EdgeFigures;
import dev.palisade.proto.kv.WatchGrant;
import dev.palisade.proto.kv.WatchRequest;
import dev.palisade.raft.NodeId;
import dev.palisade.raft.core.Effect;
import dev.palisade.raft.core.Effect.RoleName;
import java.io.IOException;
import java.util.Collections;
import org.junit.jupiter.api.Test;

/** What a stream of watches accepts from its client, and when it ends. */
class WatchStreamTest {
  private final OneNode node;
  private final TestWatcher watcher;

  WatchStreamTest() throws IOException {
    node = OneNode.leading();
    watcher = new TestWatcher(node);
  }

  @Test
  void aClientThatDoesNotReadIsNotAskedForMoreUntilItDoes() {
    watcher.start(all(1, 0));
    watcher.stream.ready();
    assertThat(watcher.requested).isOne();

    watcher.takes = false;
    watcher.start(all(2, 0));
    watcher.stream.ready();
    assertThat(watcher.requested).isZero();

    watcher.takes = true;
    watcher.stream.ready();
    watcher.stream.ready();
    assertThat(watcher.requested).isOne();
  }

  @Test
  void anIdThatIsZeroOrInUseIsRefusedAndThatOfAStoppedWatchIsFree() throws IOException {
    watcher.start(all(0, 0), all(1, 0), all(1, 0), all(2, 0));
    node.settle();
    watcher.stream.take(WatchRequest.newBuilder().addStop(2).build());
    write();
    watcher.start(all(2, 0));
    node.settle();

    assertThat(watcher.of(0)).containsExactly("ended INVALID");
    assertThat(watcher.of(1)).containsExactly("ended INVALID", "started 2", "2: a=1");
    assertThat(watcher.of(2)).containsExactly("started 2", "started 3");
  }

  @Test
  void grantsAndStopsCountTogetherTowardsTheLimitOfAMessage() {
    WatchRequest.Builder request =
        WatchRequest.newBuilder().addAllStop(Collections.nCopies(10_000, 9L));
    for (int i = 1; i <= 1_024; i++) {
      request.addStart(all(i, 0));
    }
    watcher.stream.take(request.build());
    assertThat(watcher.events).isEmpty();

    watcher.stream.take(request.addGrant(WatchGrant.getDefaultInstance()).clearStart().build());

    assertThat(watcher.events).singleElement().asString().contains("10,001 grants and stops");
    assertThat(watcher.stream.open()).isEmpty();
  }

  @Test
  void aStreamThatEndedGetsNothingMoreAndIsNoLongerCounted() throws IOException {
    watcher.start(all(1, 0));
    node.pass(1_100);
    assertThat(node.edge.figures().watching().open()).isOne();

    watcher.stream.end();
    write();
    node.pass(100);

    assertThat(watcher.of(1)).containsExactly("started 2");
    assertThat(watcher.heldBytes()).isZero();
    assertThat(node.edge.figures().watching())
        .isEqualTo(
            new EdgeFigures.Watching(
                new EdgeFigures.Share(0, node.edge.limits().watches().count()),
                0,
                1,
                new EdgeFigures.Share(0, node.edge.limits().watches().keyBytes())));
  }

  @Test
  void aStreamWithoutWatchesCompletesWhenItsClientIsDone() {
    watcher.stream.clientDone();

    assertThat(watcher.events).containsExactly("complete");
  }

  @Test
  void aStreamWhoseClientIsDoneCompletesAfterTheEndOfItsLastWatch() throws IOException {
    watcher.start(all(1, 0));
    node.settle();
    watcher.stream.clientDone();

    node.edge.stop();
    node.settle();

    assertThat(watcher.of(1)).containsExactly("started 2", "ended NODE_FAILED");
    assertThat(watcher.events).containsExactly("complete");
  }

  @Test
  void aNodeWithoutAQuorumEndsItsWatches() throws IOException {
    watcher.start(all(1, 0));
    node.settle();

    node.roleChanged(new Effect.RoleChanged(RoleName.FOLLOWER, 9, null));
    node.pass(3_000);

    assertThat(watcher.of(1)).containsExactly("started 2", "ended NO_QUORUM");
  }

  @Test
  void aWatchThatNeedsNoLeaderWaitsForOneAndGoesOn() throws IOException {
    watcher.needsLeader = false;
    watcher.start(all(1, 0));
    node.settle();
    node.roleChanged(new Effect.RoleChanged(RoleName.FOLLOWER, 9, null));
    node.pass(3_000);

    node.roleChanged(new Effect.RoleChanged(RoleName.LEADER, 10, new NodeId(1)));
    write();

    assertThat(watcher.of(1)).containsExactly("started 2", "2: a=1");
  }

  private void write() throws IOException {
    new TestClient(node).send(put(1, "a", "1"));
    node.settle();
  }
}
