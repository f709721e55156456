package dev.palisade.kv.edge;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.palisade.proto.kv.ErrorCode;
import dev.palisade.proto.kv.Operation;
import dev.palisade.proto.kv.RangeRequest;
import dev.palisade.proto.kv.Result;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A list of short items counts with what it takes in the heap, until it is sent. */
class UnreadListsTest {
  private static final int KEYS = 1_000;

  /** Serialized, all these lists would fit the connection's share of 8 MiB. */
  private static final int LISTS = 100;

  @Test
  void aClientThatReadsNothingGetsOnlyTheListsThatFitItsShare() throws IOException {
    OneNode node = OneNode.leading();
    new TestClient(node).sendPuts(0, KEYS);
    node.pass(100);
    TestClient stalled = new TestClient(node);
    stalled.takes = false;

    for (int i = 0; i < LISTS; i++) {
      stalled.send(all());
      node.settle();
    }
    TestClient other = new TestClient(node);
    other.send(all());
    node.settle();
    stalled.takes = true;
    stalled.stream.ready();

    assertThat(other.results.getFirst().getRange().getKvsCount()).isEqualTo(KEYS);
    assertThat(stalled.results).filteredOn(Result::hasRange).hasSizeBetween(40, 60);
    assertThat(stalled.results)
        .hasSize(LISTS)
        .allMatch(each -> each.hasRange() || each.getError().getCode() == ErrorCode.OVERLOADED);
    assertThat(stalled.events).isEmpty();
    assertThat(node.edge.figures().answerBytes().used()).isZero();
  }

  private static Operation.Builder all() {
    return Operation.newBuilder()
        .setRange(RangeRequest.newBuilder().setRangeEnd(ByteString.copyFrom(new byte[1])));
  }
}
