package dev.palisade.kv.edge.write;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.palisade.kv.edge.OneNode;
import dev.palisade.kv.edge.TestClient;
import dev.palisade.proto.kv.DeleteRequest;
import dev.palisade.proto.kv.Operation;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each entry costs a sync, so a deletion takes two only beside another one. */
class RangeDeletionsTest {
  private static final int KEYS = 200;

  @Test
  void oneAtATimeTakesOneEntry() throws Exception {
    OneNode node = OneNode.leading();
    assertThat(entriesToDelete(node, List.of("a"))).isEqualTo(1);
    assertThat(entriesToDelete(node, List.of("a", "b"))).isEqualTo(1 + 2);
  }

  private static long entriesToDelete(OneNode node, List<String> folders) throws Exception {
    TestClient client = new TestClient(node);
    client.needsOrder = false;
    for (String folder : folders) {
      for (int i = 0; i < KEYS; i++) {
        client.send(TestClient.put(i, folder + "/" + i, "v"));
        node.settle();
      }
    }
    client.results.clear();
    long before = node.replica.status().lastIndex();
    client.send(folders.stream().map(RangeDeletionsTest::delete).toArray(Operation.Builder[]::new));
    node.settle();
    assertThat(client.results)
        .hasSameSizeAs(folders)
        .allMatch(each -> each.getDelete().getDeleted() == KEYS);
    return node.replica.status().lastIndex() - before;
  }

  private static Operation.Builder delete(String folder) {
    return Operation.newBuilder()
        .setDelete(
            DeleteRequest.newBuilder()
                .setKey(copyFromUtf8(folder + "/"))
                .setRangeEnd(copyFromUtf8(folder + "0")));
  }
}
