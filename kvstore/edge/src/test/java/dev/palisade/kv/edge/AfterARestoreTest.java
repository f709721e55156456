package dev.palisade.kv.edge;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.watch.TestWatcher;
import dev.palisade.proto.kv.CompactRequest;
import dev.palisade.proto.kv.Error;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Once;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.Result;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Compactions and watches in a history of 5,001 revisions, which a restore then continues. */
class AfterARestoreTest {
  private static final long LAST_BEFORE = 5_001;

  private final OneNode node = OneNode.leading();
  private final TestClient client = new TestClient(node);

  AfterARestoreTest() throws IOException {}

  @BeforeEach
  void makeHistory() throws IOException {
    for (int i = 0; i < 50; i++) {
      client.sendPuts(100 * i, 100);
      node.settle();
    }
    node.restore();
  }

  @Test
  void aCompactionAtASkippedRevisionDropsNothing() throws IOException {
    long newest = run(TestClient.put(1, "a", "1")).getPut().getRevision();

    Error error = run(compact(newest - 100_000, 0)).getError();

    assertThat(error.getCode()).isEqualTo(ErrorCode.INVALID);
    assertThat(error.getOutcome()).isEqualTo(Error.Outcome.REFUSED);
    assertThat(node.compactedRevision()).isZero();
  }

  @Test
  void skippedRevisionsDoNotCountAsKept() throws IOException {
    run(TestClient.put(1, "a", "1"));

    assertThat(run(compact(0, 100_000)).getCompact().getCompactedRevision()).isEqualTo(1);
    // The restore and the put are the two newest.
    assertThat(run(compact(0, 12)).getCompact().getCompactedRevision()).isEqualTo(LAST_BEFORE - 9);
  }

  @Test
  void aCompactionInASessionThatHasEndedDropsNothing() throws IOException {
    Error error = run(compact(4_000, 0).setOnce(once(77))).getError();

    assertThat(error.getCode()).isEqualTo(ErrorCode.SESSION_EXPIRED);
    assertThat(node.compactedRevision()).isZero();
  }

  @Test
  void aWatchThatSawMoreThanTheBackupEndsWhenTheEpochBegins() throws IOException {
    TestWatcher watcher = new TestWatcher(node);
    watcher.start(TestWatcher.all(1, LAST_BEFORE + 2), TestWatcher.all(2, LAST_BEFORE + 1));
    node.settle();

    run(TestClient.openSession(1, 60_000)); // An entry that changes no key.
    assertThat(watcher.of(1)).last().isEqualTo("ended COMPACTED");

    long put = run(TestClient.put(2, "a", "1")).getPut().getRevision();
    assertThat(watcher.of(2)).as("one that saw the backup").last().isEqualTo(put + ": a=1");
  }

  private static Once.Builder once(long session) {
    return Once.newBuilder().setSession(session).setSequence(1);
  }

  private static Operation.Builder compact(long revision, long keep) {
    return Operation.newBuilder()
        .setId(9)
        .setCompact(CompactRequest.newBuilder().setRevision(revision).setKeep(keep));
  }

  private Result run(Operation.Builder operation) throws IOException {
    client.send(operation);
    node.pass(500); // A compaction is answered after its last step.
    return client.results.getLast();
  }
}
