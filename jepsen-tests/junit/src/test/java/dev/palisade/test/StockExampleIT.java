package dev.palisade.test;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.palisade.client.FenceToken;
import dev.palisade.client.FencedException;
import dev.palisade.client.PalisadeClient;
import dev.palisade.client.WriteOptions;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The example of docs/build/testing-your-application.md, which shows it as it is here. */
@Tag("slow")
// begin
@Palisade(nodes = 3)
class StockExampleIT {

  @Test
  void noDeliveryIsLostWhenTheLeaderDies(
      PalisadeClient client, TestCluster cluster, TestHistory history) throws Exception {
    Stock stock = new Stock(client);
    history.expect("counter"); // It knows two functions: add and read.

    ExecutorService workers = Executors.newFixedThreadPool(4);
    for (int delivery = 0; delivery < 40; delivery++) {
      workers.execute(() -> history.call("add", 5, () -> stock.add(5)));
    }
    cluster.leader().kill();
    workers.shutdown();
    assertTrue(workers.awaitTermination(1, MINUTES));

    assertEquals(200L, history.call("read", null, stock::count));
  }

  @Test
  void aFormerOwnerCannotWriteAnyMore(PalisadeClient client) {
    FenceToken first = client.fences().grant("stock", "worker-1");
    client.fences().grant("stock", "worker-2");
    assertThrows(
        FencedException.class, () -> client.put("stock/count", "0", WriteOptions.fencedBy(first)));
  }
}
// end
