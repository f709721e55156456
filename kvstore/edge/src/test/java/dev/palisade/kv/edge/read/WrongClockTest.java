package dev.palisade.kv.edge.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.PutResponse;
import dev.palisade.proto.kv.Result;
import dev.palisade.raft.FeatureLevel;
import dev.palisade.raft.clock.Hlc;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A read at a time gives the revision that was the newest at that true time, or is refused. */
class WrongClockTest {
  @ParameterizedTest(name = "off by {0} s for {1} s, then by {2} s")
  @CsvSource({"120, 10, 120", "60, 200, 60", "60, 100, 120", "120, 100, 60", "-120, 10, -120"})
  void aTimeNamesItsStateOrIsRefused(int offSeconds, int forSeconds, int thenOffSeconds)
      throws IOException {
    Cluster cluster = new Cluster();
    long before = cluster.write(10);
    cluster.write(offSeconds > 0 ? 2 : 130);
    cluster.setClockOff(offSeconds);
    cluster.write(forSeconds);
    cluster.setClockOff(thenOffSeconds);
    cluster.write(10);
    cluster.setClockOff(0);
    cluster.write(10);
    cluster.assertNoWrongAnswer();
    assertThat(cluster.readAtTime(before).hasGet()).isTrue();

    long caughtUp = cluster.write(116);
    cluster.assertNoWrongAnswer();
    assertThat(cluster.readAtTime(before).hasGet()).isTrue();
    assertThat(cluster.readAtTime(caughtUp).hasGet()).isTrue();
  }

  @Test
  void theTimestampOfAWriteStillNamesIt() throws IOException {
    Cluster cluster = new Cluster();
    cluster.setClockOff(60);
    PutResponse ahead = cluster.put();
    cluster.setClockOff(0);
    PutResponse standing = cluster.put();
    cluster.write(70);

    for (PutResponse put : List.of(ahead, standing)) {
      assertThat(cluster.read(put.getHlc()).getGet().getRevision()).isEqualTo(put.getRevision());
    }
  }

  private static final class Cluster {
    private final OneNode node;
    private final TestClient client;
    private final TreeMap<Long, Long> revisionAtTrueMillis = new TreeMap<>();
    private long offMillis;

    Cluster() throws IOException {
      node = OneNode.leadingAt(FeatureLevel.BASELINE);
      client = new TestClient(node);
    }

    void setClockOff(long seconds) {
      node.stepClock(1_000 * seconds - offMillis);
      offMillis = 1_000 * seconds;
    }

    /** Puts every two seconds; returns the true time a second after the last put. */
    long write(int seconds) throws IOException {
      for (int passed = 0; passed < seconds; passed += 2) {
        revisionAtTrueMillis.put(node.wallMillis() - offMillis + 1_000, put().getRevision());
        node.sleep(2_000);
      }
      return revisionAtTrueMillis.lastKey();
    }

    void assertNoWrongAnswer() throws IOException {
      for (var moment : revisionAtTrueMillis.entrySet()) {
        Result result = readAtTime(moment.getKey());
        if (result.hasError()) {
          assertThat(result.getError().getCode()).isEqualTo(ErrorCode.CLOCK_SKEW);
        } else {
          assertThat(result.getGet().getRevision()).isEqualTo(moment.getValue());
        }
      }
    }

    PutResponse put() throws IOException {
      return ask(TestClient.put(1, "key", "value")).getPut();
    }

    Result readAtTime(long millis) throws IOException {
      return read(Hlc.of(millis, Hlc.MAX_COUNTER));
    }

    Result read(long hlc) throws IOException {
      Operation.Builder get = TestClient.get(1, "key");
      get.getGetBuilder().setAtHlc(hlc);
      return ask(get);
    }

    private Result ask(Operation.Builder operation) throws IOException {
      client.send(operation);
      node.settle();
      return client.results.removeLast();
    }
  }
}
