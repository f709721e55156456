package dev.palisade.kv.edge.watch;

import static dev.palisade.kv.edge.TestClient.put;
import static dev.palisade.kv.edge.watch.TestWatcher.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.proto.kv.GrantRequest;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.WatchGrant;
import dev.palisade.proto.kv.WatchProgress;
import dev.palisade.proto.kv.WatchRequest;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Progress marks that a client asks for. The first put makes revision 2. */
class RequestedProgressTest {
  private static final WatchRequest PROGRESS = WatchRequest.newBuilder().setProgress(true).build();

  private final OneNode node = OneNode.leading();
  private final TestClient client = new TestClient(node);
  private final TestWatcher watcher = new TestWatcher(node);

  RequestedProgressTest() throws IOException {}

  @Test
  void eachRequestIsAnsweredAtOnceAlsoAfterARevisionWithoutChanges() throws IOException {
    watcher.start(key(1, "a", 0));
    node.settle();
    client.send(
        put(1, "b", "1"),
        Operation.newBuilder().setId(2).setGrant(GrantRequest.newBuilder().setFence("job")));
    node.settle();

    watcher.stream.take(PROGRESS);
    watcher.stream.take(PROGRESS);

    assertThat(watcher.of(1)).containsExactly("started 2", "progress 3", "progress 3");
    assertThat(watcher.items.getLast().getProgress().getRequested()).isTrue();
  }

  @Test
  void aRequestWaitsForTheWatchThatIsBehind() throws IOException {
    client.send(put(1, "a", "1"), put(2, "a", "2"));
    node.settle();
    watcher.start(key(1, "a", 2).setWindowBytes(1), key(2, "b", 0));
    watcher.stream.take(PROGRESS);
    node.settle();
    assertThat(watcher.of(2)).containsExactly("started 4");

    WatchGrant.Builder grant = WatchGrant.newBuilder().setWatch(1).setBytes(1_000);
    watcher.stream.take(WatchRequest.newBuilder().addGrant(grant).build());
    node.settle();

    assertThat(watcher.of(1)).containsExactly("started 2", "2: a=1", "3: a=2", "progress 3");
    assertThat(watcher.of(2)).containsExactly("started 4", "progress 3");
  }

  @Test
  void aWatchThatIsBehindDelaysNoOther() throws IOException {
    client.send(put(1, "a", "1"), put(2, "a", "2"));
    node.settle();
    watcher.start(key(1, "a", 2).setWindowBytes(1), key(2, "b", 0));
    node.settle();
    client.send(put(3, "c", "1"));
    node.settle();

    watcher.stream.take(PROGRESS);

    assertThat(watcher.of(2)).containsExactly("started 4", "progress 4");
    assertThat(watcher.of(1)).containsExactly("started 2", "2: a=1");
    assertThat(watcher.items.getLast().getProgress().getRequested()).isFalse();
  }

  @Test
  void theMarkDoesNotNameAWatchThatStartsLater() throws IOException {
    watcher.start(key(1, "a", 2), key(2, "a", 3));
    node.settle();

    watcher.stream.take(PROGRESS);

    assertThat(watcher.items.getLast().getProgress())
        .isEqualTo(
            WatchProgress.newBuilder().setRevision(1).addWatches(1).setRequested(true).build());
  }
}
